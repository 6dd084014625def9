addresses of this host a template that finds nothing lists the addresses of the host; an unknown one lists the known templates:
  - - "bind_addr: {{ GetPublicIP }} does not match any address of this host (available: 10.0.0.2 on eth0, 10.1.0.2 on eth1)"
    - "bind_addr: {{ GetPrivateIP }} does not match any address of this host (available: only loopback)"
  - 'bind_addr: expected one of {{ GetPrivateIP }}, {{ GetPublicIP }} or {{ GetInterfaceIP "eth0" }}, or another supported template, received "{{ GetNope }}": expected one of GetPrivateIP, GetPrivateIPs, GetPublicIP, GetPublicIPs, GetInterfaceIP, GetInterfaceIPs, GetAllInterfaces, GetDefaultInterfaces, GetPrivateInterfaces, GetPublicInterfaces, include, exclude, sort, unique, limit, offset, attr, join, math, received "GetNope"'
addresses of this host bound to all, the one private address is advertised; several must be chosen from:
  - "Multiple private IPv4 addresses found. Please configure one with 'bind' and/or 'advertise'. Found: 10.0.0.2 on eth0, 172.17.0.1 on docker0"
addresses of this host without a private address that of a test network is advertised, then one that the host gave itself, then loopback:
  - "No private IPv4 address found. Please configure one with 'bind' and/or 'advertise'. Found: 93.184.216.34 on eth0"
"addresses of this host with IPv6 alone, an agent that listens on :: advertises the only address that lasts":
  - "No stable IPv6 address found. Please configure one with 'bind' and/or 'advertise'. Found: 2a02:aaaa::9f3c on eth0"
  - "Multiple IPv6 addresses found. Please configure one with 'bind' and/or 'advertise'. Found: fd12::11 on eth0, 2a02:aaaa::11 on eth0"
addresses of this host an agent on a host with only loopback warns of the consequences:
  - - the advertised address 127.0.0.1 is a loopback address, so only agents on this host can reach this agent; this host has no other address. An agent with a data directory restarts automatically when an address becomes available
"addresses of this host bound to 0.0.0.0 and advertised as 203.0.113.9: a warning or note":
  - the advertised address 203.0.113.9 is not assigned to this host, so other agents must connect through published ports or NAT
"addresses of this host bound to 0.0.0.0 and advertised as 127.0.0.1: a warning or note":
  - the advertised address 127.0.0.1 is a loopback address, so only agents on this host can reach this agent; set a different address with -advertise
"addresses of this host bound to 10.0.0.2 and advertised as fd00::2: a warning or note":
  - the advertised address fd00::2 and the bind address 10.0.0.2 use different IP versions, so other agents cannot reach this agent without address translation; use the same IP version for -bind and -advertise
"addresses of this host bound to fd00::2 and advertised as 10.0.0.2: a warning or note":
  - the advertised address 10.0.0.2 and the bind address fd00::2 use different IP versions, so other agents cannot reach this agent without address translation; use the same IP version for -bind and -advertise
