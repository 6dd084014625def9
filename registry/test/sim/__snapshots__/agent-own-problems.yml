a registration that the catalog refuses is a problem until the definition of web in a file has a token:
  - - c1 does not have permission to write the service web to the catalog
    - The registration has no token. Create a token, and put its secret in the service definition as token. Then run registry reload on c1.
a registration that the catalog refuses is a problem until the definition of Web.Shop in a file has a token:
  - - c1 does not have permission to write the service Web.Shop to the catalog
    - The registration has no token. Create a token, and put its secret in the service definition as token. Then run registry reload on c1.
a registration that the catalog refuses is a problem while its token lacks the right, and when it has ended:
  - - c1 does not have permission to write the check service:web of web to the catalog
    - The token is missing the rule service "web" { policy = "write" }, or has a deny rule for that name, which you must remove. The agent retries as soon as the token changes.
  - The token used for the registration no longer exists. Create a token, and repeat the registration with the new token. The registrator does this when you restart the container.
a registration that the catalog refuses is one problem with many others, and not shown to readers who may not read the service:
  - 6 registrations were denied by access control
a token of an agent that does not exist any more is a problem of the cluster when DNS had it:
  - - c1 uses an ACL token that does not exist
    - DNS names do not resolve on this host. The token in acl.tokens.dns was deleted, has expired, or was not in a restored snapshot. Give the agent a new token, and update its configuration to match.
the disk of one server of three is a problem when it is slow for minutes, and not after a stall:
  - - The disk on HOST takes TIME s per write
    - If other servers fail, this disk will delay every write in the cluster. Look for another process that keeps the disk busy, or move the data directory to a faster disk.
