a disk that fails gets an explanation; other errors stay unchanged:
  - "the disk that holds the data directory is full. No acknowledged writes were lost. Free some space, then start the agent again (ENOSPC: no space left on device, writev 'raft/wal/1')"
