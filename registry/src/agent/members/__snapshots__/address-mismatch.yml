a warning about addresses that cannot reach each other ::1 and 127.0.0.1:
  - "b advertises 127.0.0.1 and this agent ::1: an IPv4 and an IPv6 address reach each other only where both agents have both kinds (-bind=::)"
a warning about addresses that cannot reach each other 10.0.0.1 and 127.0.0.1:
  - b advertises the loopback address 127.0.0.1, where only agents on its own host reach it, and this one 10.0.0.1; start it with another -advertise
a warning about addresses that cannot reach each other 127.0.0.1 and 10.0.0.2:
  - this agent advertises the loopback address 127.0.0.1, where only agents on its own host reach it, and b 10.0.0.2; start this one with another -advertise
a warning about addresses that cannot reach each other 10.0.0.1 and fd00::2:
  - "b advertises fd00::2 and this agent 10.0.0.1: an IPv4 and an IPv6 address reach each other only where both agents have both kinds (-bind=::)"
