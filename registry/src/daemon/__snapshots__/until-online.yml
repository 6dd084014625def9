an agent on a host without a network starts again when the network comes, alone or not, for services would be looked for on loopback:
  - - the network is now available; restarting to advertise 10.0.0.2 instead of 127.0.0.1
  - - the network is now available; restarting to advertise 10.0.0.2 instead of 127.0.0.1
"an agent on a host without a network goes on while a start would fail: IPv6 is often there first":
  - "this agent continues to advertise 127.0.0.1, because a restart would fail: No private IPv4 address found. Please configure one with 'bind' and/or 'advertise'. This host has only IPv6 addresses; use -bind=:: to listen on IPv6. Found: 2001:db8::2 on eth0"
