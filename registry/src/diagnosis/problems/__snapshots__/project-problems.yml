a multi-host project has one problem with a killed database:
  - |-
    db is down
    my_shop-db-1 on host3 was killed (0 seconds ago). web depends on db.
    host3: docker logs --tail 20 my_shop-db-1
a multi-host project has one problem with a database without memory:
  - |-
    db is down
    my_shop-db-1 on host3 ran out of memory (0 seconds ago). web depends on db.
    host3: docker logs --tail 20 my_shop-db-1
a multi-host project has one problem with a stopped database:
  - |-
    db is down
    my_shop-db-1 on host3 was stopped (0 seconds ago). web depends on db.
    host3: docker start my_shop-db-1
a multi-host project has one problem with a paused database:
  - |-
    db is down
    my_shop-db-1 on host3 is paused. web depends on db.
    host3: docker unpause my_shop-db-1
a multi-host project has one problem with a database that has exited with status 0:
  - |-
    db is down
    my_shop-db-1 on host3 exited with status 0 (0 seconds ago). web depends on db.
    host3: docker start my_shop-db-1
a multi-host project has one problem with an unhealthy database:
  - |-
    db is down
    my_shop-db-1 on host3 is unhealthy. web depends on db.
    host3: docker inspect --format '{{json .State.Health}}' my_shop-db-1
a multi-host project has one problem with a restart loop:
  - |-
    db is down
    my_shop-db-1 on host3 keeps restarting. web depends on db.
    host3: docker logs --tail 20 my_shop-db-1
a multi-host project has one problem with a database that is not ready after an outage:
  - |-
    db is not ready yet
    my_shop-db-1 on host3 has not passed its health check since its restart (0 seconds ago). web depends on db.
    host3: docker logs --tail 20 my_shop-db-1
a multi-host project has one problem with a stopped database with unhealthy clients:
  - |-
    db is down
    my_shop-db-1 on host3 was stopped (0 seconds ago). web depends on db. Probably as a result, my_shop-nginx-1 on golden is unhealthy, my_shop-web-1 on host2 is unhealthy and my_shop-web-1 on host3 is unhealthy.
    host3: docker start my_shop-db-1
a multi-host project has one problem with a crashed service that nothing needs:
  - |-
    worker is down
    my_shop-worker-1 on host3 exited with status 1 (0 seconds ago). If you no longer need the container, run docker rm my_shop-worker-1 on host3, which keeps its named volumes and bind mounts.
    host3: docker logs --tail 20 my_shop-worker-1
a multi-host project has one problem with a failed migration that holds up a deployment:
  - |-
    migrate has failed
    my_shop-migrate-1 on host2 exited with status 3 (0 seconds ago). Probably as a result, my_shop-web-1 on host2 was recreated, but has not been started. If you no longer need the container, run docker rm my_shop-migrate-1 on host2, which keeps its named volumes and bind mounts.
    host2: docker logs --tail 20 my_shop-migrate-1
a multi-host project has one problem with a project that ended with Docker:
  - |-
    db is down
    my_shop-db-1 on host3 was not started again after Docker or the host had stopped (0 seconds ago). To start it automatically, add restart: unless-stopped to the service. If you no longer need the container, run docker rm my_shop-db-1 on host3, which keeps its named volumes and bind mounts.
    host3: docker start my_shop-db-1
a multi-host project has one problem with a stopped proxy:
  - |-
    nginx is down
    my_shop-nginx-1 on golden was stopped (0 seconds ago). If you no longer need the container, run docker rm my_shop-nginx-1 on golden, which keeps its named volumes and bind mounts.
    golden: docker start my_shop-nginx-1
a multi-host project has one problem with a stopped server on the host of a proxy:
  - |-
    api needs attention
    my_shop-api-1 on golden was stopped (0 seconds ago). A container that publishes a port may forward requests to api. If you no longer need the container, run docker rm my_shop-api-1 on golden, which keeps its named volumes and bind mounts.
    golden: docker start my_shop-api-1
a multi-host project has one problem with a server on the host of a proxy, which is not ready after an outage:
  - |-
    api is not ready yet
    my_shop-api-1 on golden has not passed its health check since its restart (0 seconds ago).
    golden: docker logs --tail 20 my_shop-api-1
a multi-host project has one problem with one crashed replica:
  - |-
    web needs attention
    my_shop-web-1 on host2 exited with status 1 (0 seconds ago). my_shop-web-1 on host3 is still running. If you no longer need the container, run docker rm my_shop-web-1 on host2, which keeps its named volumes and bind mounts.
    host2: docker logs --tail 20 my_shop-web-1
a multi-host project has one problem with a volume on two hosts:
  - |-
    db has data on several hosts
    Each host has a separate copy of my_shop_data, and clients may write to any copy. Check which copy is current, then run docker compose -p my_shop rm -sf db on the other host, which keeps named volumes and bind mounts. If the copies are intended, add the label rollcall.data=per-host to the service, or make the mounts read-only.
    : registry projects my_shop
a multi-host project has one problem with a writable bind mount on two hosts:
  - |-
    web has data on several hosts
    Each host has a separate copy of /srv/uploads, and clients may write to any copy. Check which copy is current, then run docker compose -p my_shop rm -sf web on the other host, which keeps named volumes and bind mounts. If the copies are intended, add the label rollcall.data=per-host to the service, or make the mounts read-only.
    : registry projects my_shop
a multi-host project has one problem with a stopped database that hides the moved database:
  - |-
    db has data on several hosts
    my_shop-db-1 on host3 was stopped (0 seconds ago). Containers on host3 always use the local db, so they cannot reach my_shop-db-1 on host2. host2 and host3 have separate data for db. Find out which copy is current before you start a container. If you no longer need the container, run docker rm my_shop-db-1 on host3, which keeps its named volumes and bind mounts.
    host3: docker compose -p my_shop ps -a
a multi-host project lists failed lookups, which are a problem only if the service has no container:
  - - "db: my_shop-db-1 on host3 was stopped. Queried at least 10 times since 1970-01-01 00:00:00 UTC by my_shop-web-1 on host2."
    - "db: The project my_shop has no container named db in a network that the client shares. Queried at least 10 times since 1970-01-01 00:00:00 UTC by my_shop-web-1 on host2."
