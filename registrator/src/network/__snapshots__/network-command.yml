the options of "registrator network" include the actions for the installer:
  - 'Error: -timeout: expected a positive duration such as 10s, received "10"'
  - 'Error: -timeout: expected a positive duration such as 10s, received "0s"'
  - 'Error: -all applies only to "await-peers"; remove the option'
the options of "registrator network" take the tunnel and its endpoint from the environment:
  - 'Error: NETWORK_ENDPOINT: expected the IP address and UDP port at which other hosts reach this host outside the tunnel, such as 203.0.113.10:51820, received "vps.example.com:51820". Leave it empty on a host behind NAT'
  - 'Error: NETWORK_TUNNEL: expected "yes" or "no", received "true"'
  - 'Error: NETWORK_ENDPOINT=198.51.100.7:4500 requires NETWORK_TUNNEL=yes; run "scripts/join.sh --tunnel", or remove the variable'
the options of "registrator network" are rejected if they are unknown, have no value or have an invalid value:
  - "Error: flag provided but not defined: -prot; did you mean -port?"
  - "Error: flag needs an argument: -port"
  - 'Error: -mtu: expected a number from 576 to 65535, received "9"'
  - "Error: expected one agent address such as consul://127.0.0.1:8500, received remove"
  - 'Error: -listener-port: expected a number from 1 to 65535, received "0"'
