the projects that a host has named tells of ndots, and of a route that is in the way:
  - - "the project containers on host2 (10.212.4.0/23) are unreachable: this host routes 10.212.0.0/16 to eth1"
    - 'containers in multi-host projects inherit ndots from this host: with the option ndots, Docker hands on no single word, and a container finds no names of other hosts. Remove it, and a search domain of the registry with it, from "dns_opt" of the service, "dns-opts" of /etc/docker/daemon.json or /etc/resolv.conf'
the projects that a host has named takes names of projects as people type them:
  - 'Error: -projects: expected project names as listed by "docker compose ls", received "my.blog"'
