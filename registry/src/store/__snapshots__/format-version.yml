the level of the cluster is refused unless it is a number above 1:
  - "BadRequest: malformed command: expected level to be above 1, received 1"
  - "BadRequest: malformed command: expected level to be above 1, received 0"
  - "BadRequest: malformed command: expected level to be above 1, received -2"
  - "BadRequest: malformed command: expected level to be above 1, received 2.5"
  - 'BadRequest: malformed command: expected level to be above 1, received "2"'
  - "BadRequest: malformed command: expected level to be above 1, received undefined"
