the ways to other hosts are well while all hosts are heard, and say since when:
  - |-
    host2 (10.210.2.0/24) at 10.0.77.16:51820 since 990, 12.3 MB received, 0.5 MB sent
    host3 (10.210.3.0/24) at 10.0.77.16:51820 since 995, 12.3 MB received, 0.5 MB sent
the ways to other hosts name the port, as long as a host is silent that is alive:
  - - - host3 (10.210.3.0/24) is unreachable through the tunnel, although its agent is alive. Check that the firewalls allow UDP port 51820 to and from 10.0.77.17, and that the network container is running on that host.
      - Tunnels to host2, host3; host3 is unreachable
    - - "host3 (10.210.3.0/24) and its agent are both unreachable: the host is down or disconnected from this host"
      - Tunnels to host2, host3; host3 is down
the ways to other hosts say what to set when large packets get lost:
  - "host3 (10.210.3.0/24) does not receive large packets: tunnel packets over 1280 bytes are dropped in transit, so connections open and then hang. Set NETWORK_MTU=1280 in compose/.env on both hosts, then run scripts/join.sh on both"
the ways to other hosts name the route of this host that leads elsewhere:
  - host3 (10.210.3.0/24) is partly unreachable, because this host routes 10.210.3.128/25 to eth1. Remove that route ("ip route delete 10.210.3.128/25 dev eth1") or the network that it belongs to
routes of a host are named when they leave no subnet:
  - - 'no subnet is free for this host: the private network uses 10.210.0.0/15, but this host routes 10.210.0.0/15 to tun0. Remove that route ("ip route delete 10.210.0.0/15 dev tun0"), or narrow it so that at least one /24 of the range is free'
    - "no subnet is free for this host: other hosts use all of 10.210.0.0/15"
