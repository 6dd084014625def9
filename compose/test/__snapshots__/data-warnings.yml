warnings about data name a renamed volume until it is mounted again or removed:
  - - - 'Warning: db no longer mounts the volume shop_old, whose data stays on host2. To get the data back, mount the volume again. If you no longer need it, run "docker --context rollcall volume rm shop_old".'
    - - 'Warning: in shop, db no longer mounts the volume shop_old, whose data stays on host2. To get the data back, mount the volume again. If you no longer need it, run "docker --context rollcall volume rm shop_old".'
warnings about data name dropped paths, and cost an unchanged up no helper:
  - - "Warning: db no longer mounts the path /srv/db, whose data stays on host2. To get the data back, mount the former path again. If you no longer need it, delete the path on host2."
    - "Warning: db no longer mounts the path /var/lib/rollcall-projects/shop/files/db, whose data stays on host2. To get the data back, mount the former path again. If you no longer need it, delete the path on host2."
warnings about data name only the anonymous volume of a renamed service, also while its host is down:
  - - 'Warning: db no longer mounts the anonymous volume at /data1, whose data stays on host2. To get the data back, copy it from the volume ID. If you no longer need it, run "docker volume rm ID" on host2.'
warnings about data name each volume and path that no backup covers, if the project has backups:
  - - 'Warning: no backup covers the path /srv/app2 and the anonymous volume at /data3, to which web writes. Give web the label rollcall.backup=1h, or rollcall.backup=off if it needs no backup. If the data may be lost, like a cache, add "/srv/app2: disposable" to x-rollcall.data.'
    - 'Warning: no backup covers the volume shop_nas, to which web writes. Backups leave out network shares, devices and volumes of other drivers, so back the data up in another way. If every host can mount the data, add "nas: shared" to x-rollcall.data.'
warnings about data name a volume that only a job writes, until a service with backups mounts it:
  - - 'Warning: no backup covers the volume shop_dumps, to which dump writes. dump has no lasting container. Also mount the data, writable, in a service with backups, or give dump the label rollcall.backup=off. If the data may be lost, like a cache, add "dumps: disposable" to x-rollcall.data.'
