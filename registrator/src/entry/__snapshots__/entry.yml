the entry point runs a hook and names its failure:
  - - exited with status 3
    - cannot be started (ENOENT); its first line must name sh, bash or node
the entry point accepts a floating address and explains any other address:
  - "Error: 192.168.1.7 is this host's own address; choose an unused address in the same subnet"
  - "Error: 192.168.1.255 is the first or last address of 192.168.1.0/24, which no host can use; choose another address"
  - "Error: 192.168.1.0 is the first or last address of 192.168.1.0/24, which no host can use; choose another address"
  - "Error: 172.17.0.9 is in none of this host's subnets (192.168.1.0/24). Choose an unused address there, or move an address of your provider with --entry-hook"
  - 'Error: expected an IPv4 address such as 192.168.1.50, received "192.168.1.50/24"'
