the commands for configuration entries and intentions HCL and JSON give the same entry, also as Windows saves them:
  - "Warning: the entry has no effect: there is no service mesh here."
the commands for configuration entries and intentions each that makes or shows an intention says that it stops nothing:
  - 'Warning: intentions have no effect: there is no service mesh here, and "deny" stops no connection.'
