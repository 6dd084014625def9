the backup of edited files in write-once data without a tree of hard links copies the whole mount in the pause while a database is in use:
  - - the backup copies all of the path /srv/data like data without a mode, because "state/index" is edited in place, and it is a mount point, so its disk has no other place for hard links. Keep the files in a subdirectory, and mount that subdirectory
the backup of edited files in write-once data without a tree of hard links reads a mount with an idle database directly, until that database changes:
  - 'Error: "state/index" in the path /srv/data was edited during the upload, so the backup could have a damaged file. The next backup copies the file during the pause'
