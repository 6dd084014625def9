'"registrator network prepare" rejects wrong input, and changes nothing':
  - 'Error: standard input: expected JSON such as {"Host": "host1"}, with optional lists "Hosts" and "Outside", received ""'
  - 'Error: standard input: expected JSON such as {"Host": "host1"}, with optional lists "Hosts" and "Outside", received "{\"Host\": \"nas\", \"Hosts\": 7}"'
  - "Error: standard input: Hosts[0].Name: expected a host name, received nothing"
  - 'Error: standard input: Hosts[0].Subnet: expected a /24 in 10.210.0.0/15, received "10.210.2.1/24"'
  - "Error: standard input: expected a row for nas with this host's key nasAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=, received none. Join again with a new token"
  - "Error: standard input: expected a row for nas with this host's key nasAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=, received otherAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=. Join again with a new token"
'"registrator network await-peers" names the silent peers, and takes no answer from outside the tunnel':
  - "Error: no answer through the tunnel within 10s from vps (UDP 198.51.100.7:4500), pi (behind NAT). Check that the network container runs on each host, and that all firewalls, including the provider's, allow the UDP port of each public endpoint"
the file with the table of peers causes a warning if it is empty or has a newer format:
  - 'cannot read all saved peers from /key.peers: the file is not valid JSON. If this host cannot reach the cluster, run "scripts/join.sh --tunnel" with a new join token'
  - 'cannot read all saved peers from /key.peers: expected format 1, received 2. If this host cannot reach the cluster, run "scripts/join.sh --tunnel" with a new join token'
