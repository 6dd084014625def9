the catalog refusals a name or an id with NUL in it is refused, and nothing is registered:
  - error: names and ids must not hold the character NUL
  - error: names and ids must not hold the character NUL
