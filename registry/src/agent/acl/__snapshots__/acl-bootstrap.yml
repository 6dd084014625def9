the bootstrap of access control a file without a number permits nothing, and what it says is not logged:
  - expected a number and nothing else in the file acl-bootstrap-reset of the data directory
