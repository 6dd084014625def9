a diagnosis is one line if all is well, which names what could not be looked at:
  - - No problems found in 2 checks. The docker check could not run fully; use -verbose for details.
a diagnosis has errors first, each with what to do and what to type:
  - 2 of 2 checks found a problem.
a diagnosis says of a check that fails or hangs that it was not made, and has the others:
  - - "warning  broken  this check could not run: no /proc here"
    - "warning  slow    this check could not run: timed out after 0.001 s"
    - 2 of 3 checks found a problem.
