the room on a receiver when the disk is short takes the dense backups of the project that grows most, and only as many as needed:
  - host1 is short of room, and has deleted backups of the last day early. The daily and older backups stay. Free some space on host1, delete backups with "docker rollcall backup rm shop", shorten x-rollcall.keep-backups, or choose a longer interval
the room on a receiver when the disk is short ends one huge upload, frees its room, and does not let the sender fill the disk again at once:
  - host1 lacks room, and refuses the backups of shop, which need about 37 GB. Free some space on host1, delete backups with "docker rollcall backup rm shop", shorten x-rollcall.keep-backups, or choose a longer interval
