configuration entries are refused with the cause, and nothing is stored:
  - "400 Request decoding failed: 'Name' is there in two spellings; give it once"
  - "400 Request decoding failed: 'Expose.Checks' expected true or false, received \"yes\""
  - "400 Request decoding failed: 'Expose' expected one object; give it once"
  - "400 Request decoding failed: expected at most 32 levels of brackets"
  - "400 Request decoding failed: 'Sources' expected an object"
  - '500 Namespace: expected "default", received "a": there are no namespaces or partitions'
intentions by names and by id are sources of one entry, which goes with the last of them:
  - 'intentions and configuration entries are stored and have no effect: there is no service mesh here, and "deny" stops no connection'
configuration entries in archives come back whole, or are left out with a warning below their level:
  - 'intentions and configuration entries are stored and have no effect: there is no service mesh here, and "deny" stops no connection'
  - "the snapshot has configuration entries and intentions, which this cluster does without: left out"
