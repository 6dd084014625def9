a diagnosis is one line if all is well, which names what could not be looked at:
  - - "All is well: 2 checks; not all could be looked at for docker (-verbose says why)"
a diagnosis has errors first, each with what to do and what to type:
  - 2 of 2 checks found something
a diagnosis says of a check that fails or hangs that it was not made, and has the others:
  - - "warning  broken  this check could not be made: no /proc here"
    - "warning  slow    this check could not be made: nothing was found out within 0.001 s"
    - 2 of 3 checks found something
