a malformed sample is refused with the field and the value:
  - "BadRequest: expected CPU to be a number from 0, received -1; see docs/reference/resources.md"
  - 'BadRequest: expected Cores to be a number from 0, received "2"; see docs/reference/resources.md'
  - "BadRequest: expected each of Disks to be an object, received null; see docs/reference/resources.md"
  - "BadRequest: expected Volumes to be a list of at most 500 items, received undefined; see docs/reference/resources.md"
  - 'BadRequest: expected Name to be the name of a Docker container, received "--help"; see docs/reference/resources.md'
