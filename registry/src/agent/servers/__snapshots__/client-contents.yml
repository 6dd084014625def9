the contents of a cluster that clients wrote are keys, sessions, queries, settings, and registrations that no agent here would repeat:
  - keys
  - sessions
  - prepared queries
  - autopilot settings
  - registrations of the node outside
  - registrations of the node host2
  - services with enableTagOverride
  - a restore in progress
