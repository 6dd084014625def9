a registration that the catalog refuses is a problem until the definition of web in a file has a token:
  - - c1 may not write the service web to the catalog
    - It has no token. Make one, and write its secret into the definition as token; then run registry reload on c1.
a registration that the catalog refuses is a problem until the definition of Web.Shop in a file has a token:
  - - c1 may not write the service Web.Shop to the catalog
    - It has no token. Make one, and write its secret into the definition as token; then run registry reload on c1.
a registration that the catalog refuses is a problem while its token lacks the right, and when it has ended:
  - - c1 may not write the check service:web of web to the catalog
    - Its token lacks the rule service "web" { policy = "write" }. The agent tries again as soon as the token changes.
  - Its token does not exist any more. Make one, and register it again with that. The registrator does so when the container is restarted.
a registration that the catalog refuses is one problem with many others, and not shown to readers who may not read the service:
  - 6 registrations may not be written to the catalog
a token of an agent that does not exist any more is a problem of the cluster when DNS had it:
  - - c1 has a token that does not exist
    - DNS answers no names there. The token in acl.tokens.dns was deleted, has expired, or is not in a restored snapshot. Give the agent another one, also in its configuration.
the disk of one server of three is a problem when it is slow for minutes, and not after a stall:
  - - The disk of HOST takes TIME s for each write
    - Changes in the cluster will wait for it when other servers fail. Look for another program that keeps the disk busy, or move the data directory to a faster one.
