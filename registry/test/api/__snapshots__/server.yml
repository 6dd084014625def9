the HTTP listener names address, port and option when the port is taken:
  - "cannot listen on <address>: the port is already in use; stop the process that uses it, or choose a different port with -http-port"
  - "Error: cannot listen on 192.0.2.1:0: this host does not have that address; choose a local address with -client"
the HTTP listener over TLS names address, port and option when the port is taken:
  - "cannot listen on <address>: the port is already in use; stop the process that uses it, or choose a different port with -http-port"
  - "Error: cannot listen on 192.0.2.1:0: this host does not have that address; choose a local address with -client"
