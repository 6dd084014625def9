"validate warns of a check whose service no file defines: the agent may refuse to start":
  - 'check "two" is of the service "db", which no file defines: the agent starts only where it was registered over HTTP'
"validate reads certificates: an unusable file is a mistake, a missing one may be on the host of the agent":
  - "an agent of this user does not start on this host: Error loading from /nowhere/ca.pem: open /nowhere/ca.pem: no such file or directory"
