the projects that a host has named tells of ndots, and of a route that is in the way:
  - - "the project containers on host2 (10.212.4.0/23) are unreachable: this host routes 10.212.0.0/16 to eth1"
    - "containers in multi-host projects inherit ndots from this host: with the ndots option set, Docker does not forward single-label names, so the container cannot resolve the names of containers on other hosts. Remove the option, and any Rollcall search domain, from the service's \"dns_opt\", from \"dns-opts\" in /etc/docker/daemon.json, or from /etc/resolv.conf"
the projects that a host has named takes names of projects as people type them:
  - 'Error: -projects: expected project names as listed by "docker compose ls", received "my.blog"'
