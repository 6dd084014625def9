attributes from labels for Prometheus are missed with a reason:
  - - its Prometheus labels have no effect, because other hosts cannot reach its tcp port 9100; publish that port
    - its Prometheus labels have no effect, because other hosts cannot reach any of its ports; publish a port, or use the private network
