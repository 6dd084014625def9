prepared queries over HTTP is refused with a failover target that names a peer, a partition or no datacenter:
  - 'Request decode failed: Service.Failover.Targets[1] names the peer "east", but clusters have no peers here; name a Datacenter'
  - 'Request decode failed: Service.Failover.Targets[0] has the Partition "blue", but there is only "default"'
  - "Request decode failed: Service.Failover.Targets[0] names no Datacenter"
