the upload of a backup of data that is taken away fails with the cause, and saves no snapshot, if the original is gone before the start:
  - 'Error: the path /srv/data was removed or replaced during the upload, for example by a move, a restore or "docker volume rm"'
the upload of a backup of data that is taken away fails after 3 crashes of restic:
  - "ResticFailure: restic has crashed with the repository on host2: panic: runtime error: invalid memory address or nil pointer dereference in archiver.(*Archiver).nodeFromFileInfo"
