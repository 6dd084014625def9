scripts/join.sh --docker-dns leaves a file as it was that is no JSON:
  - |
    /etc/docker/daemon.json: SYNTAX ERROR
    scripts/join.sh: nothing was changed in /etc/docker/daemon.json, see above
scripts/join.sh --docker-dns leaves a file as it was that names servers that the registry would not ask:
  - |
    /etc/docker/daemon.json: containers ask 10.1.1.1 now, and the registry would ask other servers for them. To keep these, put RECURSOR=10.1.1.1 into compose/.env; for those of this host, remove "dns" from the file. Then run this again
    scripts/join.sh: nothing was changed in /etc/docker/daemon.json, see above
scripts/join.sh --docker-dns leaves a file as it was that keeps Docker from starting:
  - |
    scripts/join.sh: /etc/docker/daemon.json is as it was: Docker did not start with it. It may be a snap, or have --dns or --config-file in its command line. Give it 172.17.0.1 as its first DNS server by hand
scripts/join.sh --docker-dns leaves a file as it was that is not the one that Docker reads:
  - |
    scripts/join.sh: /etc/docker/daemon.json is as it was: Docker does not use it. It may be a snap, or have --dns or --config-file in its command line. Give it 172.17.0.1 as its first DNS server by hand
