the real network says of one who gossips with somebody who speaks HTTP what that was; of a request nothing:
  - an HTTP server answered
the real network says of one who gossips with somebody who speaks SSH what that was; of a request nothing:
  - an SSH server answered
the real network says of one who gossips with somebody who speaks TLS what that was; of a request nothing:
  - a TLS server answered
the real network says of one who gossips with somebody who says something else what that was; of a request nothing:
  - the answer began with "* OK .."
the real network says of one who gossips with somebody who hangs up what that was; of a request nothing:
  - the connection was closed without an answer
the real network says of one who gossips with somebody who says nothing what that was; of a request nothing:
  - nothing was answered within 0.2 s
the real network limits the data that waits for a peer that does not read:
  - too many bytes wait for 127.0.0.1:PORT
the real network names channel, address and option when a port is taken:
  - "cannot listen on 127.0.0.1:PORT (tcp) for rpc: the port is taken; stop what has it, or choose another with -server-port"
  - "cannot listen on 127.0.0.1:PORT (tcp) for lan: the port is taken; stop what has it, or choose another with -serf-lan-port"
  - "cannot listen on 127.0.0.1:PORT (tcp) for wan: the port is taken; stop what has it, or choose another with -serf-wan-port"
  - "BadRequest: cannot listen on 192.0.2.1:0 (tcp) for rpc: no interface of this machine has that address; choose one with -bind"
