a restore of shared data ignores a backup from before the setting:
  - - "  - Leave the path /mnt/nas as it is. Shared data is never restored, even if the backup has it."
a restore of shared data is refused until the host has the share:
  - the path /mnt/nas is shared, but is not on a network mount on host2. Mount the share at /mnt/nas on host2, and run the command again.
