"validate warns of a check whose service no file defines: the agent may refuse to start":
  - check "two" refers to the service "db", which is not defined in any file; the agent will start only if that service was already registered through the HTTP API
"validate reads certificates: an unusable file is a mistake, a missing one may be on the host of the agent":
  - "the agent would fail to start as this user on this host: Error loading from /nowhere/ca.pem: open /nowhere/ca.pem: no such file or directory"
