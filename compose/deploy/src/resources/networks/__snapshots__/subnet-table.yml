the allocation of subnets skips ranges that a host uses, and those of the private network:
  - 'Refusal: no subnet of 10.212.0.0/14 is free for the network a. Remove unused networks, or choose another range with "registry kv put rollcall/deploy/network-pool RANGE"'
the allocation of subnets gives a seventeenth host only the slice of a host that has left:
  - "Refusal: the network a cannot extend to late: it already spans 16 hosts, which is the limit. Place the service on one of these hosts"
the allocation of subnets rejects a pool that holds no subnet:
  - 'Refusal: the key rollcall/deploy/network-pool has the value "10.0.0.0/24"; expected an IPv4 range with a prefix length from 8 to 21, such as 10.216.0.0/13'
