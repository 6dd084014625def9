the ways to other hosts are well while all hosts are heard, and say since when:
  - |-
    host2 (10.210.2.0/24) at 10.0.77.16:51820 since 990, 12.3 MB received, 0.5 MB sent
    host3 (10.210.3.0/24) at 10.0.77.16:51820 since 995, 12.3 MB received, 0.5 MB sent
the ways to other hosts name the port, as long as a host is silent that is alive:
  - - - host3 (10.210.3.0/24) is silent, though its registry answers. Does a firewall let UDP 51820 through to 10.0.77.17, and back?
      - To host2, host3; host3 is silent
    - - "host3 (10.210.3.0/24) is silent, and so is its registry: the host is off, or cut off from this one"
      - To host2, host3; host3 is away
the ways to other hosts say what to set when large packets get lost:
  - "host3 (10.210.3.0/24) gets no large packets: the way there loses what is longer than 1280 bytes in the tunnel, so connections open and then hang. Set NETWORK_MTU=1280 in compose/.env of both hosts, and run scripts/join.sh there"
the ways to other hosts name the route of this host that leads elsewhere:
  - 'host3 (10.210.3.0/24) is only partly reached: this host routes 10.210.3.128/25 to eth1. Remove that route, "ip route delete 10.210.3.128/25 dev eth1", or the network that it belongs to'
routes of a host are named when they leave no subnet:
  - - 'no subnet is free for this host: the network needs addresses of 10.210.0.0/15, and this host routes 10.210.0.0/15 to tun0. Remove that route ("ip route delete 10.210.0.0/15 dev tun0"), or have it lead to the addresses alone that are there: a /24 of the network has to be left'
    - "no subnet is free for this host: others have all of 10.210.0.0/15"
