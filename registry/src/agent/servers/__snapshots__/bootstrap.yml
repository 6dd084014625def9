bootstrap logs and waits out a conflicting -bootstrap-expect, or a server with -bootstrap:
  - - "not bootstrapping yet: member host-b expects 5 servers, but this server expects 3"
  - - "not bootstrapping yet: member host-b runs with -bootstrap; only one server can use that flag"
bootstrap begins no open cluster on a host that members of an encrypted one know, unless told so by -bootstrap:
  - - 'not bootstrapping yet: members of an encrypted cluster are contacting this address, so this server has probably lost its data directory. To rejoin, stop the server and give it the gossip encryption key (-encrypt) or, if the cluster was secured with "registry secure", a join token ("registry secure join"). To create a new cluster instead, start the server with -bootstrap'
