servers from a provider keep in ufw only the addresses that the cluster uses, if the provider's firewall blocks the first choice:
  - |-
    Plan:
      1. Install Docker and Compose with apt on host1, host2, host3
      2. Allow the other hosts and Docker's networks in ufw on host1, host2, host3
      3. Build the images on one host of each architecture, and copy what is missing to host1, host2, host3
      4. Test the ports between host1 (203.0.113.1), host2 (203.0.113.2), host3 (203.0.113.3), and try other addresses if the ports are blocked
      5. Create a secured cluster with a private network on host1
      6. Add host2, host3
      7. Connect this machine to the cluster
      8. Wait until the hosts have their votes

    With 3 hosts, the cluster keeps working after the loss of any host.
    No host runs Traefik, so a site is down whenever the host of its published port is down. To add Traefik, pass --https EMAIL or --with traefik.

    [1/8] Install Docker and Compose with apt on host1, host2, host3
    [2/8] Allow the other hosts and Docker's networks in ufw on host1, host2, host3
    [3/8] Build the images on one host of each architecture, and copy what is missing to host1, host2, host3
    [4/8] Test the ports between host1 (203.0.113.1), host2 (203.0.113.2), host3 (203.0.113.3), and try other addresses if the ports are blocked
      Some ports are blocked. Trying host1 (10.0.0.2), host2 (10.0.0.3), host3 (10.0.0.4)
      The ports are open at these addresses, which the cluster will use
    [5/8] Create a secured cluster with a private network on host1
    [6/8] Add host2, host3
    [7/8] Connect this machine to the cluster
    [8/8] Wait until the hosts have their votes

    The cluster is ready.
    With 3 hosts, the cluster keeps working after the loss of any host.
    No host runs Traefik, so a site is down whenever the host of its published port is down. To add Traefik, pass --https EMAIL or --with traefik.

    Save these secrets outside the cluster. The token is not shown again.
      Management token, to add and replace hosts:     00000000-0000-0000-0000-00000000000a
      Backup password, to restore in another cluster: the saved password
servers from a provider form a cluster once the provider's firewall allows the ports:
  - |-
    Error: nothing was started, because these ports are blocked between the hosts:
      from host1 (172.31.1.7) to host2 (172.31.2.7): 8300/tcp, 8301/tcp, 8301/udp, 51820/udp
      from host1 (172.31.1.7) to host3 (172.31.3.7): 8300/tcp, 8301/tcp, 8301/udp, 51820/udp
      from host2 (172.31.2.7) to host1 (172.31.1.7): 8300/tcp, 8301/tcp, 8501/tcp, 8301/udp, 51820/udp
      from host2 (172.31.2.7) to host3 (172.31.3.7): 8300/tcp, 8301/tcp, 8301/udp, 51820/udp
      from host3 (172.31.3.7) to host1 (172.31.1.7): 8300/tcp, 8301/tcp, 8501/tcp, 8301/udp, 51820/udp
      from host3 (172.31.3.7) to host2 (172.31.2.7): 8300/tcp, 8301/tcp, 8301/udp, 51820/udp
    Allow these ports between the hosts in your provider's firewall, and in any firewall on the hosts.
    A private address works only within its network. Attach the hosts to one private network, or connect them through a VPN (docs/guides/vpn.md). Otherwise, add --tunnel (docs/guides/nat.md).
    Step 3 of 7 did not finish. Fix the cause, then run the same command again.
servers from a provider join once they are in the members' private network:
  - |-
    Error: nothing was started, because these ports are blocked between the hosts:
      from host4 (203.0.113.4) to host1 (10.0.0.2): 8300/tcp, 8301/tcp, 8501/tcp
      from host4 (203.0.113.4) to host2 (10.0.0.3): 8300/tcp, 8301/tcp
      from host4 (203.0.113.4) to host3 (10.0.0.4): 8300/tcp, 8301/tcp
    The members keep their private addresses. Attach host4 to the private network of host1 (10.0.0.2), host2 (10.0.0.3), host3 (10.0.0.4).
    If host4 is in that network already: allow these ports between the hosts in your provider's firewall, and in any firewall on the hosts.
    Step 3 of 7 did not finish. Fix the cause, then run the same command again.
servers from a provider join a single host at its public address once the provider's firewall allows the ports:
  - |-
    Error: nothing was started, because these ports are blocked between the hosts:
      from host1 (203.0.113.1) to host2 (203.0.113.2): 8300/tcp, 8301/tcp, 8301/udp, 51820/udp
      from host2 (203.0.113.2) to host1 (203.0.113.1): 8300/tcp, 8301/tcp, 8501/tcp
    Allow these ports between the hosts in your provider's firewall, and in any firewall on the hosts.
    Step 3 of 7 did not finish. Fix the cause, then run the same command again.
