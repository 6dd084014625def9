options of Consul's that this version does without get a warning when something is lost:
  - - "connect has no effect: Rollcall has no service mesh"
    - "ports.grpc has no effect: Rollcall has no service mesh, so the port is not opened"
    - "tls.grpc has no effect: Rollcall has no service mesh, so the agent does not serve gRPC"
options of Consul's that this version does without a protection that is not there is refused:
  - "auto_encrypt.tls is not supported: certificates are not distributed over RPC; set cert_file and key_file; received true"
  - 'serf_lan_allowed_cidrs is not supported: members from other networks would still be able to join; block them with a firewall, or set a gossip encryption key with -encrypt; received ["10.0.0.0/8"]'
