what the start says of open ports for programs on this host alone there is no warning:
  - - "HTTP at 127.0.0.1:8500 is for programs on this host: they may read and change everything"
    - DNS at 127.0.0.1:8600 is for programs on this host
    - "other agents come in at 0.0.0.0:8301: nothing is asked of them"
what the start says of open ports HTTP that is open to all gets one, unless tokens are needed:
  - 'everybody who reaches this host may read and change everything, over HTTP at port 8500: "registry secure" protects the cluster while it works, -client=127.0.0.1 leaves HTTP to this host alone'
  - - "HTTP at 0.0.0.0:8500 is for everybody who reaches this host: they need a token; without one they have that of acl.tokens.default"
    - DNS at 0.0.0.0:8600 is for everybody who reaches this host
    - "other agents come in at 0.0.0.0:8300, 8301, 8302: they need the gossip key"
