a replica acknowledges nothing that its disk refused, and halts:
  - "a: the disk that holds the data directory reported an I/O error. Start the agent again: if the disk is readable, no acknowledged writes were lost. If the error recurs, replace the disk and start with an empty data directory; the other servers then send the data (EIO: i/o error, write)"
