a restore keeps the present data aside, and starts the same containers with the backup:
  - |-
    Restoring db of project shop on host2:
      - Return the anonymous volume at /log and the volume shop_rows to the backup from TIME (N old, 8.1 kB). Later changes will be missing.
      - Stop shop-db-1 and shop-reader-1.
      - Keep the present content of the anonymous volume at /log and the volume shop_rows on host2 under another name.
      - Start the containers again.
    Downloading the backup of db from host1
    Stopping shop-reader-1 on host2
    Stopping shop-db-1 on host2
    When you no longer need the previous data on host2, run "docker rollcall prune shop".
    Starting shop-db-1 on host2
    Starting shop-reader-1 on host2
    Restored db on host2 to its state of TIME.
a restore works while the host is gone, and the returning host removes its container without another upload:
  - |-
    Restoring db of project shop on host1:
      - Return the anonymous volume at /log and the volume shop_rows to the backup from TIME (N old, 8.1 kB). Later changes will be missing.
      - If host2 returns, remove shop-db-1 from host2, and keep the data there under another name. If host2 has failed permanently, run "docker rollcall abandon host2" afterwards.
      - Create shop-db-1 on host1 from revision 1.
      - Edit the Compose file before the next `up`: db has the label rollcall.host=host2. Change the label rollcall.host.
    Downloading the backup of db from host1
    Creating shop-db-1 on host1
    Starting shop-db-1 on host1
    Restored db on host1 to its state of TIME.
