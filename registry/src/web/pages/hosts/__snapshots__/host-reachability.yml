projects that span hosts, on the page have the containers of each host with their addresses, and are not mentioned while there is none:
  - - Project blog
    - "host1: blog-web-1 (10.212.1.1), blog-cache-1 (this host only)"
    - "host2: blog-db-1 (10.212.2.1), blog-cron-1 (stopped)"
projects that span hosts, on the page say what keeps names from leading to other hosts:
  - - Project blog
    - "host1: blog-db-1 (this host only), blog-web-1 (this host only)"
    - "host2: blog-db-1 (this host only)"
    - 'blog-web-1 on host1: a container with a custom DNS server cannot resolve the names of containers on other hosts. Remove "dns" from the service.'
    - db exists on host1 and host2. Containers on these hosts always use the local db, even while it is stopped. To remove an unwanted copy, run "docker compose rm -sf db" on its host, and start the other services there with "up -d --no-deps NAME" or "up -d --scale db=0".
    - Project wiki
    - "host1: no containers"
    - Only host1 lists this project. Run "scripts/join.sh --projects" on the other hosts as well.
