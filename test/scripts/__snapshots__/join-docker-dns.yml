scripts/join.sh --docker-dns is suggested without a warning by a run that does not restart Docker:
  - |
    containers in the private network cannot resolve names yet. To fix this, the agent (172.17.0.1) must be set as the DNS server in /etc/docker/daemon.json, and Docker must be restarted. Projects that you deploy with "docker rollcall" do not need this
    Docker was not changed. To make the change later, run "scripts/join.sh --docker-dns" as root, which restarts all containers on this host. Until then, start containers with --dns 172.17.0.1
scripts/join.sh --docker-dns leaves a file as it was that is no JSON:
  - |
    /etc/docker/daemon.json: the file is not valid JSON (line 1 column 16); check it for comments and trailing commas
    scripts/join.sh: /etc/docker/daemon.json was not changed; see the error above
scripts/join.sh --docker-dns leaves a file as it was that names servers that the registry would not ask:
  - |
    /etc/docker/daemon.json: containers currently use the DNS servers 10.1.1.1, but the agent would forward their queries to other servers. To keep the current servers, set RECURSOR=10.1.1.1 in compose/.env. To use this host's DNS servers instead, remove "dns" from this file. Then run this script again
    scripts/join.sh: /etc/docker/daemon.json was not changed; see the error above
scripts/join.sh --docker-dns leaves a file as it was that keeps Docker from starting:
  - |
    scripts/join.sh: restored the previous /etc/docker/daemon.json. Docker did not start with the new setting. Docker might be installed as a snap, or be started with --dns or --config-file. Set 172.17.0.1 as its first DNS server manually
scripts/join.sh --docker-dns leaves a file as it was that is not the one that Docker reads:
  - |
    scripts/join.sh: restored the previous /etc/docker/daemon.json. Docker ignored the new setting. Docker might be installed as a snap, or be started with --dns or --config-file. Set 172.17.0.1 as its first DNS server manually
scripts/join.sh --docker-dns is undone by scripts/leave.sh which keeps what the user has changed since:
  - - 'leave: the agent will be removed from "dns" in /etc/docker/daemon.json, and Docker will be restarted'
    - "leave: warning: this restarts all containers on this host"
    - 'leave: removing the agent from "dns" in /etc/docker/daemon.json, and restarting Docker'
scripts/join.sh --docker-dns is undone by scripts/leave.sh unless Docker does not start without the setting:
  - |
    scripts/leave.sh: restored the previous /etc/docker/daemon.json. Docker did not start with the new setting. Fix the cause, then run this script again
scripts/join.sh --docker-dns is undone by scripts/leave.sh unless the user has made the setting:
  - |
    scripts/leave.sh: cannot undo the setting, because this requires /etc/docker/daemon.json.before-rollcall and valid JSON. Docker still uses the agent as the DNS server for containers. Remove 172.17.0.1 from "dns" in /etc/docker/daemon.json, then restart Docker
scripts/join.sh --docker-dns is undone by scripts/leave.sh unless the restart would remove a container:
  - |
    scripts/leave.sh: restarting Docker would remove job. Nothing was changed; add --yes to continue anyway
