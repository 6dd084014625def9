plan registers again what differs in anything a registration says:
  - its registered name was other
  - its registered port was 1
  - its registered address was the node's address
  - its tags differ
  - its tags differ
  - its tag override differs
  - its attributes differ
  - its attributes differ
plan removes its own that nobody wants, but not those of a kept container:
  - no container provides it
