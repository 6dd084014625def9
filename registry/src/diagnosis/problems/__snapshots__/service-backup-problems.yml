the backups of services are no problem while they succeed, and neither is data without a backup:
  - - Backups
    - "cache: no backup. To make one every hour, add backup: 1h to x-rollcall."
    - "db: at 2026-12-30 22:51:00 UTC"
    - at 2026-12-30 22:51:00 UTC on host3, not verified yet
    - "worker: at 2026-12-30 22:51:00 UTC"
    - at 2026-12-30 22:51:00 UTC on host3, not verified yet
    - Recent events
    - No recent events.
    - All events of containers
the backups of services are a notified problem and a metric if they fail, are overdue or cannot be verified:
  - - "The backup of my_shop-db to host3 has failed. On host2: the disk of host3 is full. The last backup on host3 was 5 minutes ago. $ docker rollcall backup now my_shop db"
    - The backup of my_shop-db to host3 is overdue. The container rollcall-recovery on host2 is stopped or still busy. The last backup on host3 was 91 minutes ago. host2$ docker logs --tail 20 rollcall-recovery
    - "The backup of my_shop-db on host3 cannot be verified. On host3: restic found a damaged pack. The last successful verification on host3 was 5 minutes ago. host3$ docker logs --tail 20 rollcall-recovery"
the backups of services are a notified problem if a repository has vanished:
  - - Earlier backups of my_shop-db on host3 have vanished. The repository is gone. Check the disk or bucket. To accept the loss, make a backup. $ docker rollcall backup now my_shop
the backups of services show a notice of the kind slow once, as a warning that is no problem:
  - stored on host3 and host1. The <cause>. The remedy
the backups of services show a notice of the kind clock once, as a warning that is no problem:
  - stored on host3 and host1. The <cause>. The remedy
the backups of services show a notice of the kind omitted once, as a warning that is no problem:
  - "stored on host3 and host1. Not backed up: the <cause>. The remedy"
the backups of services do not count as current with a future date, and are overdue if their process stops:
  - reported with a future date; check the clock of host2
the backups of services cover each volume and path separately, also through an outer directory:
  - Project: my_shop
    Service: my_shop-worker
    At: ""
    Status: warning
    Text: 'no backup of the path /srv/app2 is reported; if none is set up, add "backup: 1h" to x-rollcall'
the backups of services count in what-if only if their target would remain:
  - - - '"docker rollcall restore" could use the backup of my_shop-db (5 minutes old) and my_shop-worker (5 minutes old).'
    - - There would be no backup of the data of my_shop-cache.
    - - There would be no backup of the data of my_shop-cache, my_shop-db and my_shop-worker.
