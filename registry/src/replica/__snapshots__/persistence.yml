a replica and its disk does not start with a log that lost acknowledged entries:
  - "Corrupt: raft/wal/0000000001.wal: batch 1 at offset 32 fails its checksum, and 153 holds a later batch"
a replica and its disk with snapshots starts from the older snapshot and the log when the newest is damaged:
  - - 'found damaged data on disk: raft/snapshots/0000000000000030-2.snapshot: chunk 1 before offset 958 fails its checksum; no data was lost, because other files hold the same state {"kept":"raft/damaged/1"}'
a replica and its disk with snapshots does not start as if it knew nothing when both are damaged:
  - "Corrupt: raft/snapshots/0000000000000020-2.snapshot: truncated at offset 7, inside its header; raft/snapshots/0000000000000030-2.snapshot: truncated at offset 7, inside its header; the log holds entries 20 to 37, but the newest intact snapshot ends at 0"
a replica and its disk with snapshots takes a new one when the one it sends turns out to be damaged:
  - - 'found damaged data on disk: raft/snapshots/0000000000000020-2.snapshot: chunk 0 before offset 816 fails its checksum; replaced it with a new snapshot {"kept":"raft/damaged/1"}'
a replica and its disk with the commit index kept on disk a log that ends before is damaged, however whole it looks:
  - "Corrupt: raft/wal: expected entry 12 of term 2, which this server had committed and written to disk; the log ends at 7"
