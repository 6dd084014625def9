move lists the projects if the project does not exist, and records no such project:
  - 'PluginError: there is no project "shoop". Recorded projects: web-shop_2'
move keeps every other command from changing the project while it is unfinished:
  - "Refusal: the move of db from host2 to host3 is unfinished. The data is on host2, where the service may be stopped. When both hosts are reachable, run `docker rollcall move web-shop_2 db host3`. If one of them has failed permanently, run `docker rollcall abandon HOST` first."
move tells how to restore the old copy if the target is lost, and starts no empty service:
  - |-
    PluginError: db was not moved: host3 has left the cluster with the current data.
    The old copy on host2 is the only copy, and lacks whatever was written on host3. On host2:
      - the volume rows is in /volumes.rollcall-moved-web-shop_2-20260101T000000/_data. To restore it, run as root: docker volume create rows && cp -a /volumes.rollcall-moved-web-shop_2-20260101T000000/_data/. /volumes/rows
      - the path /srv/files is in /srv/files.rollcall-moved-web-shop_2-20260101T000000. To restore it, run as root: mv -T /srv/files.rollcall-moved-web-shop_2-20260101T000000 /srv/files
    When all data is in place, run `docker rollcall compose up -d`.
move ends on the target after the source is abandoned, whose other services start elsewhere:
  - |-
    Services on host2: web-shop_2/cache
    This data is on host2, and will start empty on another host unless you restore it:
    PROJECT      SERVICE   DATA           BACKUP
    web-shop_2   cache     volume cache   no backup
    web-shop_2   cache     /srv/cache     no backup
    The same applies to the anonymous volumes of these services.
    host2 is abandoned. If it returns, its services stay out of DNS and the private network.
    To end the unfinished move, run "docker rollcall move web-shop_2 db host3".
    Run "docker rollcall compose up -d" for: web-shop_2
    To remove its vote from the cluster, run "docker rollcall host remove host2".
move its plan says that a pinned service without data moves back, and where clients reach its port:
  - |-
    Moving web of project web-shop_2 to host3:
      - Start web-shop_2-web-1 on host3, and then remove it from host2.
      - From now on, clients reach port 8080/tcp of web at the address of host3.
      - Edit the Compose file, or web leaves host3 when it is next recreated: web has the label rollcall.host=host2. Change the label rollcall.host.
move its plan names both places of a path, the port, and the command that runs the hooks of a service with data:
  - |-
    Moving web of project web-shop_2 to host3:
      - Stop web-shop_2-web-1 on host2.
      - Copy the path ./uploads (0 kB) from /var/lib/rollcall-projects/web-shop_2/files/uploads on host2 to /var/lib/rollcall-projects/web-shop_2/files/uploads on host3. The old copy stays under another name.
      - Start web-shop_2-web-1 on host3.
      - From now on, clients reach port 8080/tcp of web at the address of host3.
      - Edit the Compose file before the next `up`: web has the label rollcall.host=host2. Change the label rollcall.host.
      - The move does not run the post_start and pre_stop hooks of web. To run post_start afterwards: docker rollcall compose up -d --force-recreate --no-deps web
move its plan refuses a running service with hooks and without data:
  - |-
    Refusal: cannot move web to host3:
      - only Compose can run the post_start and pre_stop hooks of web. Set its label rollcall.host to host3, and run: docker rollcall compose up -d --force-recreate web
