tokens of registrations one that is not allowed is logged, holds up no other, and is tried again:
  - - - Service registration blocked by ACLs
      - service: late
        accessorID: accessor of x
        remedy: the token that registered this service needs write permission for it
tokens of registrations the log says to register again what has a token that does not exist:
  - "the token for this service does not exist: register the service again with a valid token"
