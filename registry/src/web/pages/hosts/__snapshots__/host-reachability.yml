projects that span hosts, on the page have the containers of each host with their addresses, and are not mentioned while there is none:
  - - Project blog
    - "host1: blog-web-1 (10.212.1.1), blog-cache-1 (this host only)"
    - "host2: blog-db-1 (10.212.2.1), blog-cron-1 (stopped)"
projects that span hosts, on the page say what keeps names from leading to other hosts:
  - - Project blog
    - "host1: blog-db-1 (this host only), blog-web-1 (this host only)"
    - "host2: blog-db-1 (this host only)"
    - "db is on host1 and host2: containers there get their own host's, also while it is stopped. If one is too many: \"docker compose rm -sf db\" on its host, and start the others with \"up -d --no-deps NAME\" or \"up -d --scale db=0\"."
    - 'blog-web-1 on host1: with a name server of its own, a container finds no names of other hosts. Remove its "dns".'
    - Project wiki
    - "host1: no container"
    - 'Only host1 has named it: "scripts/join.sh --projects" on the others, too.'
