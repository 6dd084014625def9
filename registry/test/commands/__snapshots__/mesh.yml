the commands for configuration entries and intentions HCL and JSON give the same entry, also as Windows saves them:
  - "Warning: the entry has no effect because Rollcall has no service mesh."
the commands for configuration entries and intentions a write warns about unknown keys:
  - - 'Warning: "Protocl" is not a known key of service-defaults, and is stored unchanged. Did you mean "Protocol"?'
    - 'Warning: "Colour" is not a known key of service-defaults, and is stored unchanged. Check its spelling.'
the commands for configuration entries and intentions each that makes or shows an intention says that it stops nothing:
  - 'Warning: intentions have no effect because Rollcall has no service mesh. "deny" does not block connections.'
