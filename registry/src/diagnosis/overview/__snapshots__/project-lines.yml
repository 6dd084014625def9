the line of a project leaves only the rows that need attention to the answers of a cluster with many projects:
  - - Sites      All 10 sites are up
    - Host loss  Would not survive the loss of host1
    - "           Without host1, notes-db and photos-db will be down (no replica or"
    - "             standby)."
    - '           Add "x-rollcall: {failover: true}" to the Compose file.'
    - Backups    2 services have no backup
    - "           notes-db and photos-db: no backup is reported; if none is set up,"
    - '             add "backup: 1h" to x-rollcall'
