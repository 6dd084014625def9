scripts/join.sh and the addresses of the host refuses a host that the member sees at a public address, before it uses the token or writes a file:
  - |
    scripts/join.sh: this host is behind NAT: its address is 10.0.78.5, but 198.51.100.7 sees it as 203.0.113.21, so the cluster cannot connect to it. Nothing was started, and the join token was not used. To connect hosts through NAT, run scripts/join.sh --tunnel on the members, then add --tunnel to the join command on this host (docs/guides/nat.md). Alternatively, run the cluster over a VPN such as Tailscale (docs/guides/vpn.md). If the members do have a route to 10.0.78.5, add --public-ip 10.0.78.5
scripts/join.sh and the addresses of the host undoes a new installation that the cluster does not reach through NAT, and keeps the former settings:
  - |
    scripts/join.sh: the cluster at 198.51.100.7 is running, but has not connected to host1 at 10.0.78.5 within N s. This host is probably behind NAT, because 10.0.78.5 is a private address and 198.51.100.7 is a public address. The installation was undone.
    To connect hosts through NAT, run scripts/join.sh --tunnel on the members, then add --tunnel to the join command on this host (docs/guides/nat.md). Alternatively, run the cluster over a VPN such as Tailscale (docs/guides/vpn.md)
scripts/join.sh and the addresses of the host fails behind a firewall, and keeps the agent waiting:
  - |
    scripts/join.sh: the cluster at 10.0.78.9 is running, but has not connected to host1 at 10.0.78.5 within N s. The agent keeps waiting; to remove it, run scripts/leave.sh. Check the following:
      - Firewalls allow the members to reach 10.0.78.5 on ports 8300 (TCP) and 8301 (TCP and UDP).
      - The members have a route to 10.0.78.5. To choose another address of this host, use --public-ip ADDRESS.
      - "registry status" on a member shows a leader.
      - There is no NAT between the hosts. To connect hosts through NAT, run scripts/join.sh --tunnel on the members, then add --tunnel to the join command on this host (docs/guides/nat.md). Alternatively, run the cluster over a VPN such as Tailscale (docs/guides/vpn.md)
