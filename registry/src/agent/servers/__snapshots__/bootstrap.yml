bootstrap logs and waits out a conflicting -bootstrap-expect, or a server with -bootstrap:
  - - "not bootstrapping yet: member host-b expects 5 servers and this one 3"
  - - "not bootstrapping yet: member host-b runs with -bootstrap; only one server may"
bootstrap begins no open cluster on a host that members of an encrypted one know, unless told so by -bootstrap:
  - - 'not bootstrapping yet: members of an encrypted cluster know this address, so this server probably lost its disk. To bring it back, stop it, and give it its key (-encrypt) or, where the cluster protects itself, a join token ("registry secure join"); to begin another cluster here, start it with -bootstrap'
