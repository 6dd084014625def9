move keeps every other command from changing the project while it is unfinished:
  - "Refusal: the move of db from host2 to host3 is unfinished. The data is on host2, where the service may be stopped. When both hosts are reachable, run `docker rollcall move web-shop_2 db host3`. If one of them is gone for good, run `docker rollcall abandon HOST` first."
move tells how to restore the old copy if the target is lost, and starts no empty service:
  - |-
    PluginError: db was not moved: host3 has left the cluster with the current data.
    The old copy on host2 is the only copy, and lacks whatever was written on host3. On host2:
      - the volume rows is in /volumes/rows.old/_data. To restore it, run as root: docker volume create rows && cp -a /volumes/rows.old/_data/. /volumes/rows
      - the path /srv/files is in /srv/files.old. To restore it, run as root: mv -T /srv/files.old /srv/files
    When all data is in place, run `docker rollcall compose up -d`.
move ends on the target after the source is abandoned, whose other services start elsewhere:
  - |-
    Services on host2: web-shop_2/cache
    This data is on host2, and will start empty on another host:
    PROJECT      SERVICE   DATA
    web-shop_2   cache     volume cache
    web-shop_2   cache     /srv/cache
    Anonymous volumes of these services will start empty as well.
    host2 is abandoned. If it returns, its services stay out of DNS and the private network.
    To end the unfinished move, run "docker rollcall move web-shop_2 db host3".
    Run "docker rollcall compose up -d" for: web-shop_2
    To remove its vote from the cluster, run "scripts/leave.sh host2" on another host.
