configuration entries are refused with the cause, and nothing is stored:
  - "400 Request decoding failed: 'Name' is specified twice with different spellings; specify it only once"
  - "400 Request decoding failed: 'Expose.Checks' expected true or false, received \"yes\""
  - "400 Request decoding failed: 'Expose' expected a single object"
  - "400 Request decoding failed: brackets must not be nested more than 32 levels deep"
  - "400 Request decoding failed: 'Sources' expected an object"
  - '500 Namespace must be "default", got "a": namespaces and partitions are not supported'
intentions by names and by id are sources of one entry, which goes with the last of them:
  - 'intentions and configuration entries are stored but have no effect: Rollcall has no service mesh, and "deny" does not block connections'
configuration entries in archives come back whole, with a warning that they have no effect:
  - 'intentions and configuration entries are stored but have no effect: Rollcall has no service mesh, and "deny" does not block connections'
