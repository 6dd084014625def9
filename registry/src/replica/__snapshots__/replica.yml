a replica acknowledges nothing that its disk refused, and halts:
  - "a: the disk of the data directory failed. Nothing acknowledged is lost if it can be read again: start the agent again; if it fails there, too, exchange the disk and start with an empty data directory, and the other servers bring the data (EIO: i/o error, write)"
