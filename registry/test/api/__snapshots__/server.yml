the HTTP listener names address, port and option when the port is taken:
  - "cannot listen on <address>: the port is taken; stop the program that uses it, or choose another with -http-port"
  - "Error: cannot listen on 192.0.2.1:0: this machine does not have that address; choose it with -client"
the HTTP listener over TLS names address, port and option when the port is taken:
  - "cannot listen on <address>: the port is taken; stop the program that uses it, or choose another with -http-port"
  - "Error: cannot listen on 192.0.2.1:0: this machine does not have that address; choose it with -client"
