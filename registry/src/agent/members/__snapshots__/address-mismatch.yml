a warning about addresses that cannot reach each other ::1 and 127.0.0.1:
  - b advertises 127.0.0.1, but this agent advertises ::1; to mix IPv4 and IPv6, both agents must listen on both address families (-bind=::)
a warning about addresses that cannot reach each other 10.0.0.1 and 127.0.0.1:
  - b advertises the loopback address 127.0.0.1, which other hosts cannot reach, while this agent advertises 10.0.0.1; start b with a different -advertise address
a warning about addresses that cannot reach each other 127.0.0.1 and 10.0.0.2:
  - this agent advertises the loopback address 127.0.0.1, which other hosts cannot reach, while b advertises 10.0.0.2; start this agent with a different -advertise address
a warning about addresses that cannot reach each other 10.0.0.1 and fd00::2:
  - b advertises fd00::2, but this agent advertises 10.0.0.1; to mix IPv4 and IPv6, both agents must listen on both address families (-bind=::)
