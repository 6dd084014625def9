the hosts' settings of --allow-from change without a loss of the quorum, stay without the option, and are cleared by "none":
  - |+
    Plan:
      1. Take the members' images, and copy what is missing to host1, host2, host3
      2. Complete the installation on host1, host2, host3
      3. Connect this machine to the cluster
      4. Wait until the hosts have their votes

    The API and the web UI will serve members, private addresses and 198.51.100.0/24.
    The agent restarts on host1, host2, host3, one host at a time. Your containers keep running.
    With 3 hosts, the cluster keeps working after the loss of any host.
    No host runs Traefik, so a site is down whenever the host of its published port is down. To add Traefik, pass --https EMAIL or --with traefik.

the hosts' settings of --allow-from admit a new host to an unsecured cluster on public addresses:
  - |+
    Plan:
      1. Install Docker and Compose with apt on host4
      2. Take the members' images, and copy what is missing to host4
      3. Test the ports between host1 (203.0.113.1), host2 (203.0.113.2), host3 (203.0.113.3), host4 (203.0.113.4)
      4. Let host1, host2, host3 admit host4, which restarts one agent at a time
      5. Add host4
      6. Connect this machine to host4
      7. Wait until the hosts have their votes
      8. Choose standbys and the receivers of backups, and wait until the standbys are ready

    The agent restarts on host1, host2, host3, one host at a time. Your containers keep running.
    With 4 hosts, the cluster keeps working after the loss of any host.
    No host runs Traefik, so a site is down whenever the host of its published port is down. To add Traefik, pass --https EMAIL or --with traefik.

the hosts' settings of --traefik-options reach all entry hosts, stay without the option, and are removed by an empty value:
  - |+
    Plan:
      1. Take the members' images, and copy what is missing to host1, host2, host3
      2. Complete the installation on host1, host2, host3, with Traefik on host1, host2, host3
      3. Connect this machine to the cluster
      4. Wait until the hosts have their votes

    Traefik's options on host1 change from "--accesslog=true" to "", which restarts Traefik.
    Traefik's options on host2 change from "--accesslog=true" to "", which restarts Traefik.
    Traefik's options on host3 change from "--accesslog=true" to "", which restarts Traefik.
    With 3 hosts, the cluster keeps working after the loss of any host.
    Point your domain names to your load balancer for 203.0.113.1 (host1), 203.0.113.2 (host2) and 203.0.113.3 (host3). Let the load balancer forward the TCP ports 80 and 443. Without a load balancer, a site is down whenever the host of its domain name is down.

the hosts' settings of the address follow a host that has lost its address, also in the firewalls and in JOIN_IP:
  - |-
    Plan:
      1. Allow 203.0.113.77 instead of 203.0.113.1 in the firewall of host2, host3
      2. Test the ports between host1 (203.0.113.77) and host2, host3
      3. Give host1 the address 203.0.113.77
      4. Remove the former address from the settings of host2, host3

    [1/4] Allow 203.0.113.77 instead of 203.0.113.1 in the firewall of host2, host3
    [2/4] Test the ports between host1 (203.0.113.77) and host2, host3
    [3/4] Give host1 the address 203.0.113.77
    [4/4] Remove the former address from the settings of host2, host3
    host1 has the address 203.0.113.77. Also change the DNS records, load balancers and pipelines that lead to host1.
the hosts' settings of the address are refused with the reason for each bad request:
  - - 'Error: host set-address requires the name of a host, and its new IP address. See "docker rollcall --help"'
    - 'Error: host set-address: expected an IP address, received "example.com". See "docker rollcall --help"'
    - "Error: there is no host host9; the hosts are host1, host2, host3"
    - "Error: host1 does not have the address 203.0.113.77; choose one of its addresses: 203.0.113.1, 2001:db8:1::1. No host was changed"
    - "Error: 203.0.113.2 is the address of host2; give host2 its new address first. No host was changed"
    - "Error: the cluster uses IPv4, but 2001:db8:1::1 is an IPv6 address. No host was changed"
    - "Error: root@host2 is not the member host1; pass the login of host1 with --login USER@HOST"
