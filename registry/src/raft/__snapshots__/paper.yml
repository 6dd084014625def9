"Raft §5.3: log replication a leader never overwrites its own log, and refuses to see another leader in its term":
  - "Error: assertion failed: b claims to lead in term 2, and so do we"
"Raft §6 and thesis §4: membership §4.1: an invalid change is refused with the reason":
  - "Refused: cannot remove server x: it is not in the configuration"
  - "Refused: cannot promote server x: it is not in the configuration"
  - "Refused: server b is already a voter"
  - "Refused: server b is already a voter at b:8300"
  - "Refused: cannot add server x: b:8300 belongs to server b; remove that server first"
  - "Refused: cannot remove server a: no voter would be left"
