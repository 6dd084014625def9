a clone starts from a new backup, leaves production alone, and is deleted without a trace:
  - |-
    Backing up db and web of shop on host1
    Cloning project shop as copy on host2:
      - Fill the volume copy_rows and the path /var/lib/rollcall-projects/copy/files/uploads from the backup of TIME (N old, N).
      - Create db and web with the images and settings of the backup of TIME.
      - Disk space: N of the 1 TB that is free.
      - Memory: not measured.
      - The services reach only each other, and have one container each.
      - The clone has no sites, published ports, shared names, jobs, backups or failover.
    Downloading the backup of db from host2
    Downloading the backup of web from host2
    Creating copy-db-1 on host2
    Creating copy-web-1 on host2
    Starting copy-db-1 on host2
    Starting copy-web-1 on host2
    copy runs on host2 with the data of TIME.
    To delete the clone, run "docker rollcall compose -p copy down -v".
  - |-
    Removing copy-db-1 on host2
    Removing copy-web-1 on host2
    Deleting the volumes and directories of copy on host2
    Deleted the clone copy.
a clone starts shares empty, and says so:
  - - "  - shop has a share in place of the volume copy_films, which starts empty."
    - "  - shop has a share in place of the path /var/lib/rollcall-projects/copy/files/host-paths/mnt/media, which starts empty."
a clone explains bad input, and leaves nothing:
  - clone shop: clone requires the name of a project, and a name for its clone. See "docker rollcall --help"
    clone shop shop: the clone of shop needs another name. See "docker rollcall --help"
    clone shop ../copy: 'invalid project name "../copy": use at most 100 lowercase letters, digits, hyphens and underscores, and begin with a letter or a digit. See "docker rollcall --help"'
    clone shpo copy: there is neither a project "shpo" nor a backup of such a project. To list the backups, run "docker rollcall backup ls".
    clone shop copy: 'no backup found for project shop. To turn backups on, add "x-rollcall: {backup: 1h}" to its Compose file, and run "docker rollcall compose up -d".'
    clone shop copy --at tuesday: --at is "tuesday"; expected a time such as 2030-01-02T03:04:05Z or "2030-01-02 03:04", or an age such as 2h. See "docker rollcall --help"
    clone shop copy --host host9: there is no host "host9". The hosts are host1, host2, host3.
    clone shop copy --publish web: --publish is "web"; expected a service and its TCP port, such as web:80. See "docker rollcall --help"
    clone shop copy --publish web:70000: --publish is "web:70000"; expected a service and its TCP port, such as web:80. See "docker rollcall --help"
    clone shop copy --set-aside: no reachable host has data of shop that was set aside. A lost host sets its data aside when it returns. To list such data, run "docker rollcall prune --dry-run shop".
    clone --replace --host host1 shop copy: clone --replace leaves a project on its hosts, so --host has no effect. See "docker rollcall --help"
    clone --end-isolation shop copy: clone --end-isolation takes only the name of a clone. See "docker rollcall --help"
    clone --end-isolation shop: shop is not a complete clone. To make a clone, run "docker rollcall clone PROJECT shop".
a clone of an earlier time has the data, the images, the read-only files and the secrets of that time:
  - |-
    Cloning project shop as copy on host2:
      - Fill the volume copy_rows from the backup of TIME (N old, N).
      - Create db with the images and settings of the backup of TIME.
      - Create front with the images and settings of revision 1.
      - Disk space: N of the 1 TB that is free.
      - Memory: not measured.
      - The services reach only each other, and have one container each.
      - The clone has no sites, published ports, shared names, jobs, backups or failover.
    Downloading the backup of db from host2
    Files added on host2: db.conf
    Creating copy-db-1 on host2
    Files added on host2: front.conf
    Creating copy-front-1 on host2
    Starting copy-db-1 on host2
    Starting copy-front-1 on host2
    copy runs on host2 with the data of TIME.
    To delete the clone, run "docker rollcall compose -p copy down -v".
a clone of an earlier time is refused before the oldest backup:
  - there is no backup from TIME or earlier. The oldest backup is from TIME.
a clone runs no job, and no service that needs its host:
  - - "  - Leave out migrate, which is a job."
    - "  - Leave out probe, which needs its host's network."
    - "  - Leave out report, which is a job."
    - "  - Leave out watcher, which needs /var/run/docker.sock of its host."
a clone runs only the named services and their dependencies:
  - |-
    Backing up db of shop on host1
    a clone cannot run probe, because the service needs its host's network. Name only other services.
  - |-
    Backing up db of shop on host1
    project shop had no service "wbe" at that time. Its services: db, migrate, web, report, probe, watcher and worker
a clone needs a host with disk space:
  - |-
    no host can run the clone of shop:
      - host2: the data needs N in /, which can spare only N
      - host3: the data needs N in /, which can spare only N
      - host1: the data needs N in /, which can spare only N
a clone needs a host with as much free memory as production uses:
  - |-
    no host can run the clone of shop:
      - host2: the clone needs 2.2 GB of memory, but only 1 GB is free
a clone refuses the name of another project, even after down:
  - the name blog belongs to another project. Choose another name for the clone.
  - blog did not begin as a clone, so --replace does not change its data. To make a new clone, leave out --replace, and choose a new name.
a clone refuses the name of a clone:
  - copy is a clone of shop already. To refresh its data, run "docker rollcall clone --replace shop copy". To delete the clone, run "docker rollcall compose -p copy down -v".
a clone with --set-aside has the data that a restore has replaced, and leaves that data in place:
  - |-
    Cloning project shop as copy on host1:
      - Fill the volume copy_rows with a copy of shop_rows.rollcall-moved-shop-TIME (set aside at TIME, N).
      - Fill the path /var/lib/rollcall-projects/copy/files/uploads with a copy of /var/lib/rollcall-projects/shop/files/uploads.rollcall-moved-shop-TIME (set aside at TIME, N).
      - Create db and web with the images and settings of the backup of TIME.
      - Disk space: N of the 1 TB that is free.
      - Memory: not measured.
      - The services reach only each other, and have one container each.
      - The clone has no sites, published ports, shared names, jobs, backups or failover.
    Copying shop_rows.rollcall-moved-shop-TIME on host1
    Copying /var/lib/rollcall-projects/shop/files/uploads.rollcall-moved-shop-TIME on host1
    Creating copy-db-1 on host1
    Creating copy-web-1 on host1
    Starting copy-db-1 on host1
    Starting copy-web-1 on host1
    copy runs on host1 with the data of TIME.
    To delete the clone, run "docker rollcall compose -p copy down -v".
