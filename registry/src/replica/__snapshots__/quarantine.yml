a quarantined log a segment of another log costs nothing, wherever it stands:
  - 'found damaged data on disk: raft/wal/0000000099.wal: left over from an earlier log; no data was lost, because other files hold the same state {"kept":"raft/damaged/2"}'
