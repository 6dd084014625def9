values as people type them reads a truth in its usual spellings, and names what is none:
  - must be true or false, got "maybe"
values as people type them reads a host, and says what to write in place of a subnet, a port or a URL:
  - must be an IP address or a host name, got "10.0.0.5/24"; write 10.0.0.5
  - must be an IP address or a host name, got ""
  - must be an IP address or a host name, got "10,0,0,5"
  - must be an IP address or a host name, got "10.0.0.256"
  - must be an IP address or a host name, got "10.0.5"
  - must be an IP address or a host name, got "a b"
