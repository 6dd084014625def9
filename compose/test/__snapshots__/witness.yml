a witness is in the plan of init with what it holds, and gets no Traefik:
  - |
    Plan:
      1. Install Docker and Compose with apt on host1, host2, host3
      2. Build the images on one host of each architecture, and copy what is missing to host1, host2, host3
      3. Test the ports between host1 (203.0.113.1), host2 (203.0.113.2), host3 (203.0.113.3), and try other addresses if the ports are blocked
      4. Create a secured cluster with a private network on host1, with Traefik on host1
      5. Add host2, host3, with host3 as a witness, with Traefik on host2
      6. Connect this machine to the cluster
      7. Wait until the hosts have their votes

    With 3 hosts, the cluster keeps working after the loss of any host.
    The witness host3 only votes, and gets none of your containers, data or backups. It does hold the cluster's keys and tokens, so protect it like a server.
    While one of the two servers is down, no other host gets backups. Send backups elsewhere too, with "docker rollcall backup target".
    Point your domain names to your load balancer for 203.0.113.1 (host1) and 203.0.113.2 (host2). Let the load balancer forward the TCP ports 80 and 443. Without a load balancer, a site is down whenever the host of its domain name is down.
a witness is refused without two servers, and beside another witness:
  - - |-
      no host was changed, because some hosts are not ready:
        root@host3: a witness needs two servers to vote with; list a second server
    - |-
      no host was changed, because some hosts are not ready:
        root@host2: the host is a member, and may have containers or data; to make it a witness, run "docker rollcall host remove host2" first
    - --witness can be given only once, because a cluster needs only one witness. See "docker rollcall --help"
    - a witness runs no Traefik; to set up Traefik, pass its options to "docker rollcall init" with the servers
    - |-
      no host was changed, because some hosts are not ready:
        root@host4: the cluster has the witness host3 already; to exchange the witness, run "docker rollcall host replace host3 USER@NEW"
