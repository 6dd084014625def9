plan registers again what differs in anything a registration says:
  - its name is other
  - its port is 1
  - "its address is "
  - its tags differ
  - its tags differ
  - its tag override differs
  - its attributes differ
  - its attributes differ
plan removes its own that nobody wants, but not those of a kept container:
  - no container has it
