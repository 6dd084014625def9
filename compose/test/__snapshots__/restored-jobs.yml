a one-time job that shares the data does not run after abandon --restore or a later rollback, but in the next up:
  - import had exited with status 0 before the backup, and is not started. If it is a server, run "docker --context rollcall start shop-import-1" afterwards.
a one-time job that has no mount does not run after abandon --restore or a later rollback, but in the next up:
  - import had exited with status 0 before the backup, and is not started. If it is a server, run "docker --context rollcall start shop-import-1" afterwards.
a one-time job is left to the user if it had failed:
  - import had failed before the backup, and is not started. Check whether the restored data lacks its work. If so, run "docker --context rollcall start shop-import-1", or "docker rollcall compose up -d import" if it has no container.
a one-time job is left to the user if it has finished only after the backup:
  - import was still running at the time of the backup, and is not started. Check whether the restored data lacks its work. If so, run "docker --context rollcall start shop-import-1", or "docker rollcall compose up -d import" if it has no container.
a one-time job is left to the user if it is newer than the backup:
  - import has no run that the backup knows of, and is not started. Check whether the restored data lacks its work. If so, run "docker --context rollcall start shop-import-1", or "docker rollcall compose up -d import" if it has no container.
