the bootstrap of access control a file without a number permits nothing, and what it says is not logged:
  - acl-bootstrap-reset in the data directory must contain only a number
