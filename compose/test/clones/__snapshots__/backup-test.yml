backup test runs the command on the newest backup, and records what it has checked:
  - |-
    Cloning project shop as shop-backup-test on host2:
      - Fill the volume shop-backup-test_rows and the path /var/lib/rollcall-projects/shop-backup-test/files/uploads from the backup of TIME (N old, N).
      - Create db and web with the images and settings of the backup of TIME.
      - Disk space: N of the 1 TB that is free.
      - Memory: not measured.
      - The services reach only each other, and have one container each.
      - The clone has no sites, published ports, shared names, jobs, backups or failover.
    Downloading the backup of db from host2
    Downloading the backup of web from host2
    Creating shop-backup-test-db-1 on host2
    Creating shop-backup-test-web-1 on host2
    Starting shop-backup-test-db-1 on host2
    Starting shop-backup-test-web-1 on host2
    Running the test command of db
    Output:
      found: saved
    Removing shop-backup-test-db-1 on host2
    Removing shop-backup-test-web-1 on host2
    Deleting the volumes and directories of shop-backup-test on host2
    The backup of shop from TIME has passed its test in N: the test command of db; the health check of db; the start of web.
backup test fails for a database that cannot start, until a later test passes:
  - shop-backup-test-db-1 on HOST exited with status 1
backup test fails with the command's output, and records no output:
  - the test command of db has exited with status 3
backup test explains bad input, and records nothing:
  - backup test: backup test requires one project. See "docker rollcall --help"
    backup test shop db: backup test requires one project. See "docker rollcall --help"
    backup test shpo: 'there is no project "shpo". Recorded projects: shop. To list the projects with backups, run "docker rollcall backup ls".'
    backup test shop --from s3:other: 'there is no further target "s3:other". The targets: s3:s3.invalid/backups.'
