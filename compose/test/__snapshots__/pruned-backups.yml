the backups in a prune stay if the registry has returned to an earlier removal, or has lost the record:
  - |-
    Keeping /var/lib/rollcall-backups/shop.db on host2, because it has backups that the record of project shop does not know, and that may await a restore. To delete it anyway, run "rm -r /var/lib/rollcall-backups/shop.db" as root on host2.
    There is nothing to delete.
the backups in a prune stay in a repository with a backup of another cluster:
  - |-
    Keeping /var/lib/rollcall-backups/shop.db on host2, because it has backups of another cluster. To delete it anyway, run "rm -r /var/lib/rollcall-backups/shop.db" as root on host2.
    There is nothing to delete.
the backups in a prune stay in a repository with a snapshot of another program:
  - |-
    Keeping /var/lib/rollcall-backups/shop.db on host2, because it has snapshots of another program. To delete it anyway, run "rm -r /var/lib/rollcall-backups/shop.db" as root on host2.
    There is nothing to delete.
the backups in a prune stay in a repository with a backup of format 1 from an unknown epoch:
  - |-
    Keeping /var/lib/rollcall-backups/shop.db on host2, because it has backups without the ID of a cluster, which may belong to another cluster. To delete it anyway, run "rm -r /var/lib/rollcall-backups/shop.db" as root on host2.
    There is nothing to delete.
the backups in a prune stay in a repository with another password:
  - |-
    Keeping /var/lib/rollcall-backups/shop.db on host2, because it cannot be read: the backup password does not open the repository on host2. To delete it anyway, run "rm -r /var/lib/rollcall-backups/shop.db" as root on host2.
    There is nothing to delete.
the backups in a prune stay in a repository with no configuration:
  - |-
    Keeping /var/lib/rollcall-backups/shop.db on host2, because it cannot be read: host2: the file "config" is missing. To delete it anyway, run "rm -r /var/lib/rollcall-backups/shop.db" as root on host2.
    There is nothing to delete.
