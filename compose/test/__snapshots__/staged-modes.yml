the staging of mounts with a mode write-once data is read directly if a file allows no link, and the other links stay:
  - - 'the backup reads the path /srv/data directly, and may lack files that are deleted or renamed meanwhile: "a" allows no hard link (EPERM)'
the staging of mounts with a mode write-once data is read directly if it is a mount point:
  - - "the backup reads the path /srv/data directly, and may lack files that are deleted or renamed meanwhile: it is a mount point, so its disk has no other place for hard links. Keep the files in a subdirectory, and mount that subdirectory"
the staging of mounts with a mode write-once data is read directly if it includes another mount:
  - - "the backup reads the path /srv/data directly, and may lack files that are deleted or renamed meanwhile: it includes another mount at /srv/data/album, which hard links cannot reach"
the staging of mounts with a mode ordinary data gets that advice in the error after a pause that was too long:
  - 'copying the changed files would pause the service for more than 1s, so the backup was cancelled: the pause is mostly spent on the roughly 20,000 files in the path /srv/data. If these files are added and deleted, but not edited, add "/srv/data: write-once" to x-rollcall.data. Otherwise raise the label rollcall.backup.max-pause, or keep the data on XFS or btrfs'
