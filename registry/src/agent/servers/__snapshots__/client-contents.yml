the contents of a cluster that clients wrote are keys, sessions, queries, settings, and registrations that no agent here would repeat:
  - keys
  - sessions
  - prepared queries
  - autopilot settings
  - registrations for node outside
  - registrations for node host2
  - services with enableTagOverride
  - an unfinished snapshot restore
