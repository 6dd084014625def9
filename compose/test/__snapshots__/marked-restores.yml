a restore is refused if the backup has only empty directories in place of real data:
  - the backup has no content of the volume shop_cache, which was disposable at the time. To list the other backups, run "docker rollcall backup ls shop". Choose one with --at.
a restore of disposable data gives the present container the mode of the backup, and only the image's files:
  - - "  - Start the volume shop_cache empty, with its owner and mode. It was disposable when the backup was made."
    - "  - Start the path /var/lib/rollcall-projects/shop/files/tmp empty, with its owner and mode. It was disposable when the backup was made."
a restore of disposable data keeps the data that is no longer disposable:
  - - "  - Leave the volume shop_cache as it is. It was disposable when the backup was made, so the backup has none of its content."
a restore of shared data ignores a backup from before the setting:
  - - "  - Leave the path /mnt/nas as it is. Shared data is never restored, even if the backup has it."
a restore of shared data is refused until the host has the share:
  - the path /mnt/nas is shared, but is not on a network mount on host2. Mount the share at /mnt/nas on host2, and run the command again.
