the plan of an installation names the addresses for a load balancer:
  - - With two hosts, each can keep the backups of the other, but nothing fails over. After the loss of either, run "docker rollcall host remove --recover HOST". For failover, add a tiny third host with "docker rollcall host add --witness USER@HOST".
    - Point your domain names to your load balancer for 203.0.113.1 (host1) and 203.0.113.2 (host2). Let the load balancer forward the TCP ports 80 and 443. Without a load balancer, a site is down whenever the host of its domain name is down.
the plan of an installation says what each size survives:
  - - With one host, the loss of that host stops everything. Send backups elsewhere with "docker rollcall backup target", or add hosts with "docker rollcall host add".
    - Point your domain names to 203.0.113.1 (host1). The loss of host1 takes your sites down.
  - - With two hosts, each can keep the backups of the other, but nothing fails over. After the loss of either, run "docker rollcall host remove --recover HOST". For failover, add a tiny third host with "docker rollcall host add --witness USER@HOST".
    - Point your domain names to 203.0.113.1 (host1). The loss of host1 takes your sites down; to prevent that, pass --floating-ip or --entry-hook to "init".
  - - With 3 hosts, the cluster keeps working after the loss of any host.
    - Point your domain names to 203.0.113.1 (host1). The loss of host1 takes your sites down; to prevent that, pass --floating-ip or --entry-hook to "init".
the plan of an installation names the obstacles of all hosts:
  - |-
    no host was changed, because some hosts are not ready:
      root@host2: the host has the same name as root@host1 (HOST1); choose a name with NAME=root@host2
      root@host3: "a_b" is not a valid node name (use only letters, digits and dashes); choose a name with NAME=root@host3
      root@host4: the host belongs to another cluster. To remove the host from its cluster, run /opt/rollcall/scripts/leave.sh --purge there
      root@host5: Docker is missing, and Rollcall installs it only on Debian and Ubuntu; see https://docs.docker.com/engine/install/
      root@host6: the disk has 12 MB free, but the installation needs 1500 MB for /opt/rollcall and Docker's data; free some space
      root@host7: another process is using port 51820/udp, which Rollcall needs; stop it, or set NETWORK_PORT to a free port in /opt/rollcall/compose/.env
the options of init refuse an email address that Let's Encrypt refuses:
  - "--https: Let's Encrypt refuses the email address \"you@example.com\", because example.com is only a placeholder. Replace it with your own email address"
the options of init only warn of such an email address if the cluster has it already:
  - "Warning: Let's Encrypt refuses the email address \"you@example.com\", because example.com is only a placeholder. Your sites get no certificates until you pass your own email address to --https."
the plan of a cluster inside the tunnel begins on the rented witness, and gives the servers at home their votes and Traefik:
  - - With 3 hosts, the cluster keeps working after the loss of any host.
    - The witness host3 only votes, and gets none of your containers, data or backups. It does hold the cluster's keys and tokens, so protect it like a server.
    - While one of the two servers is down, no other host gets backups. Send backups elsewhere too, with "docker rollcall backup target".
    - The other hosts connect to host3 at 203.0.113.3. In any firewall of your provider, allow UDP port 51820 there, and TCP port 8510 while hosts join.
    - Point your domain names to 192.168.1.50, or to a public address that is forwarded there.
the plan of a cluster inside the tunnel refuses an existing cluster, a host without IPv4, and a witness for a server without a vote:
  - - |-
      no host was changed, because some hosts are not ready:
        root@host1: the host belongs to a cluster outside the tunnel; omit --tunnel, or move the cluster into the tunnel as in docs/guides/nat.md
    - |-
      no host was changed, because some hosts are not ready:
        root@host1: the tunnel requires IPv4, but the host has no such address; omit --tunnel
    - |-
      no host was changed, because some hosts are not ready:
        root@host3: a witness needs two servers that vote; run scripts/join.sh --vote in /opt/rollcall on host2 first
