prepared queries over HTTP is refused with a failover target that names a peer, a partition or no datacenter:
  - 'Request decode failed: Service.Failover.Targets[1] specifies the peer "east", but cluster peering is not supported; specify a Datacenter instead'
  - 'Request decode failed: Service.Failover.Targets[0] has the Partition "blue", but only "default" is supported'
  - "Request decode failed: Service.Failover.Targets[0] must specify a Datacenter"
