options of Consul's that this version does without get a warning when something is lost:
  - - "connect has no effect: there is no service mesh here"
    - "ports.grpc has no effect: there is no service mesh here, and nothing listens there"
    - "tls.grpc has no effect: there is no service mesh here, and nothing listens for gRPC"
options of Consul's that this version does without a protection that is not there is refused:
  - "auto_encrypt.tls is not supported: agents get no certificate over RPC; give cert_file and key_file; received true"
  - 'serf_lan_allowed_cidrs is not supported: members of other networks would be let in; have a firewall keep them out, or give the pool a key with -encrypt; received ["10.0.0.0/8"]'
