a quarantined log a segment of another log costs nothing, wherever it stands:
  - 'damage on the disk: raft/wal/0000000099.wal: of another log, before this one; nothing is lost, the state is held elsewhere on it {"kept":"raft/damaged/2"}'
