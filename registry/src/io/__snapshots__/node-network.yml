the real network says of one who gossips with somebody who speaks HTTP what that was; of a request nothing:
  - an HTTP server responded
the real network says of one who gossips with somebody who speaks SSH what that was; of a request nothing:
  - an SSH server responded
the real network says of one who gossips with somebody who speaks TLS what that was; of a request nothing:
  - a TLS server responded
the real network says of one who gossips with somebody who says something else what that was; of a request nothing:
  - the response started with "* OK .."
the real network says of one who gossips with somebody who hangs up what that was; of a request nothing:
  - the connection was closed without a response
the real network says of one who gossips with somebody who says nothing what that was; of a request nothing:
  - no response within 0.2 s
the real network limits the data that waits for a peer that does not read:
  - the send queue for 127.0.0.1:PORT is full
the real network names channel, address and option when a port is taken:
  - "cannot listen on 127.0.0.1:PORT (tcp) for rpc: the port is already in use; stop the process that uses it, or choose a different port with -server-port"
  - "cannot listen on 127.0.0.1:PORT (tcp) for lan: the port is already in use; stop the process that uses it, or choose a different port with -serf-lan-port"
  - "cannot listen on 127.0.0.1:PORT (tcp) for wan: the port is already in use; stop the process that uses it, or choose a different port with -serf-wan-port"
  - "BadRequest: cannot listen on 192.0.2.1:0 (tcp) for rpc: this host does not have that address; choose a local address with -bind"
