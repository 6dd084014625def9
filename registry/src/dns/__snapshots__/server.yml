a listening DNS server says which address is taken and what to do, over TCP and over UDP:
  - "cannot listen for DNS on 127.0.0.1:<port> (tcp): the port is already in use; stop the process that uses it, or choose a different port with -dns-port or a different address with -client"
a listening DNS server says so, when no interface has the address:
  - "Error: cannot listen for DNS on 192.0.2.1:0 (tcp): this host does not have that address; choose a local address with -client"
a listening DNS server with recursors answers SERVFAIL at once and sends one packet, when the recursor is itself:
  - - recursor forwards queries back to this agent
    - recursor forwards queries back to this agent
