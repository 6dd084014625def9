projects that span hosts says where each name leads, and names a service that two hosts have:
  - - "project blog spans hosts; its address at the tunnel: 10.212.2.1"
    - "  cache leads to blog-cache-1 on host2 (10.212.4.1): they share a network, and no container of this host has the name"
    - '  db leads to blog-db-1 on host1, the own host; it hides that of host2 until it is removed ("docker compose rm -sf")'
    - "  mail is not found: the two share no network"
  - - - "db is on host1 and host2: containers there get their own host's, also while it is stopped. If one is too many: \"docker compose rm -sf db\" on its host, and start the others with \"up -d --no-deps NAME\" or \"up -d --scale db=0\"."
    - - 'Only host2 has named it: "scripts/join.sh --projects" on the others, too.'
