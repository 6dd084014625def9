a replica and its disk does not start with a log that lost acknowledged entries:
  - "Corrupt: raft/wal/0000000001.wal: batch 1 at offset 32 fails its checksum, and 153 holds a later one"
a replica and its disk with snapshots starts from the older snapshot and the log when the newest is damaged:
  - - 'damage on the disk: raft/snapshots/0000000000000030-2.snapshot: chunk 1 before offset 958 fails its checksum; nothing is lost, the state is held elsewhere on it {"kept":"raft/damaged/1"}'
a replica and its disk with snapshots does not start as if it knew nothing when both are damaged:
  - "Corrupt: raft/snapshots/0000000000000020-2.snapshot: ends at offset 7 inside its header; raft/snapshots/0000000000000030-2.snapshot: ends at offset 7 inside its header; the log holds entries 20 to 37, and the newest whole snapshot ends at 0"
a replica and its disk with snapshots takes a new one when the one it sends turns out to be damaged:
  - - 'damage on the disk: raft/snapshots/0000000000000020-2.snapshot: chunk 0 before offset 816 fails its checksum; a new snapshot has taken its place {"kept":"raft/damaged/1"}'
a replica and its disk with the commit index kept on disk a log that ends before is damaged, however whole it looks:
  - "Corrupt: raft/wal: expected entry 12 of term 2, which was committed and durable here; the log ends at 7"
