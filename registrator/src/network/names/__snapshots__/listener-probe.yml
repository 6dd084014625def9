the probe of the DNS listener takes two misses in a row for a firewall, and ignores attempts that no container could make:
  - - containers get no response from the DNS listener; check whether a firewall blocks its port
