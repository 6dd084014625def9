a database that saves outside every mount is reported by `plan`, `up` and `status` in a project with failover, until it has the advised volume:
  - - no backup covers /data, to which queue writes. No mount has that directory, so queue starts empty after a recreation or a takeover. Add "queue-data:/data" to the volumes of queue, and "queue-data:" to the top-level volumes. If the data may be lost, give queue the label rollcall.backup=off.
a database with an anonymous volume keeps running after `down` without a terminal:
  - |-
    after "down", db would start empty, because the data is in an anonymous volume. To keep the data:
      - Run "docker rollcall compose stop db".
      - On host1, run "docker run --rm --user root --entrypoint cp -v ID:/from:ro -v shop_db-data:/to postgres:17 -a /from/. /to".
      - Add "db-data:/var/lib/postgresql/data" to the volumes of db, and "db-data:" to the top-level volumes.
      - Run "docker rollcall compose up -d".
    To start empty, first run "docker rollcall compose rm --stop --force db", which leaves the old volume on its host.
