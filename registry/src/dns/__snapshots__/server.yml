a listening DNS server says which address is taken and what to do, over TCP and over UDP:
  - "cannot listen for DNS on 127.0.0.1:<port> (tcp): something else listens there; stop it, or choose another port with -dns-port or another address with -client"
a listening DNS server says so, when no interface has the address:
  - "Error: cannot listen for DNS on 192.0.2.1:0 (tcp): no interface of this machine has that address; choose one of its own with -client"
a listening DNS server with recursors answers SERVFAIL at once and sends one packet, when the recursor is itself:
  - - recursor is this agent itself
    - recursor is this agent itself
