projects that span hosts says where each name leads, and names a service that two hosts have:
  - - "multi-host project blog; this container's tunnel address: 10.212.2.1"
    - "  cache resolves to blog-cache-1 on host2 (10.212.4.1): the containers share a network, and no container on this host has that name"
    - '  db resolves to blog-db-1 on host1 (this host); this container hides the container on host2 until you remove it ("docker compose rm -sf")'
    - "  mail does not resolve: the containers do not share a network"
  - - - db exists on host1 and host2. Containers on these hosts always use the local db, even while it is stopped. To remove an unwanted copy, run "docker compose rm -sf db" on its host, and start the other services there with "up -d --no-deps NAME" or "up -d --scale db=0".
    - - Only host2 lists this project. Run "scripts/join.sh --projects" on the other hosts as well.
