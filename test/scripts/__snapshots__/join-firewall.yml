scripts/join.sh behind a firewall advises iptables if other tables only block single addresses:
  - |
    join: to allow traffic from Docker's networks, including DNS queries to 172.17.0.1 (TCP and UDP: 53), run this as root, and add the rules to your firewall configuration so that they survive a reboot:
      for each in docker0 br-+ rollcall+; do iptables -I INPUT -i $each -j ACCEPT; done
scripts/join.sh behind a firewall advises ufw:
  - |
    join: to allow traffic from Docker's networks, including DNS queries to 172.17.0.1 (TCP and UDP: 53), run this as root:
      for each in docker0 br-+ rollcall+; do ufw allow in on $each; done
scripts/join.sh behind a firewall advises ufw to open only the ports of DNS and the agent on a host with the private network:
  - |
    join: to allow traffic from Docker's networks, including DNS queries to 172.17.0.1 (TCP and UDP: 53, 9654, 8656), run this as root:
      for each in docker0 br-+ rollcall+; do ufw allow in on $each proto tcp to any port 53,8500,8501,8653,8655,8656,9654; ufw allow in on $each proto udp to any port 53,8653,8655,8656,9654,33434; done
scripts/join.sh behind a firewall advises firewalld without naming docker0, which Docker must be able to add to its own zone:
  - |
    join: to allow traffic from Docker's networks, including DNS queries to 172.17.0.1 (TCP and UDP: 53, 8654, 8656), run this as root:
      for each in docker $(firewall-cmd --get-default-zone); do for port in 53 8654 8656; do firewall-cmd --permanent --zone=$each --add-rich-rule="rule family=ipv4 destination address=172.17.0.1 port port=$port protocol="{tcp,udp}' accept'; done; done; firewall-cmd --reload
scripts/join.sh behind a firewall advises nft commands that put the rules first in each chain that denies by default:
  - |
    join: to allow traffic from Docker's networks, including DNS queries to 172.17.0.1 (TCP and UDP: 53), run this as root, and add the rules to your firewall configuration so that they survive a reboot:
      for each in docker0 'br-*' 'rollcall*'; do nft insert rule inet filter input iifname "$each" accept; done
      for each in docker0 'br-*' 'rollcall*'; do nft insert rule ip mine incoming iifname "$each" accept; done
