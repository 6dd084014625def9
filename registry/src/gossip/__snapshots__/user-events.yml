user events on the wire that are too old are dropped with a warning:
  - dropped a user event that is too old
