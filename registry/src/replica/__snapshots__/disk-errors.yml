a disk that fails gets an explanation; other errors stay unchanged:
  - "the disk of the data directory is full. Nothing acknowledged is lost: make room, and start the agent again (ENOSPC: no space left on device, writev 'raft/wal/1')"
