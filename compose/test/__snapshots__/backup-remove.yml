backup rm deletes one backup everywhere, also without a recovery process, and reports the room:
  - |-
    SERVICE TIME ARRIVED STORED ON NOTE
    db 2030-01-01T12:01:04Z 2030-01-01T12:01:24Z host1
    db 2030-01-01T12:01:04Z - s3:s3.invalid/backups
    Deleted 1 backup of db from host1, and freed 1 GB.
    Deleted 1 backup of db from s3:s3.invalid/backups.
backup rm does not let --yes alone delete the last backup:
  - the last backup of db may be the only copy of the data, so nothing was deleted. Choose fewer backups, or add --allow-data-loss.
backup rm explains bad arguments:
  - backup rm requires --at, --before or --after, to choose the backups. See "docker rollcall --help"
  - --before is "soon"; expected a time such as 2030-01-02T03:04:05Z or "2030-01-02 03:04", or an age such as 2h. See "docker rollcall --help"
  - --after is "1h"; expected an earlier time than that of --before. See "docker rollcall --help"
  - '--from is "host9"; expected one of: host1, host2, host3, s3:s3.invalid/backups'
  - 'project shop has no backups of a service "web". Services with backups: db'
  - no backup of shop that may be deleted matches these options. Run "docker rollcall backup ls shop" to see the times
  - --before is "6m"; "m" could mean minutes or months. Write 6min or 6mo. See "docker rollcall --help"
