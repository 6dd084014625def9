the commands for configuration entries and intentions HCL and JSON give the same entry, also as Windows saves them:
  - "Warning: the entry has no effect because Rollcall has no service mesh."
the commands for configuration entries and intentions each that makes or shows an intention says that it stops nothing:
  - 'Warning: intentions have no effect because Rollcall has no service mesh. "deny" does not block connections.'
