a named port is explained on the page DNS, which leads to the service of a further port of a container:
  - '10.0.0.2:80 is excluded: it has no port named "metrics"'
  - No instance of web has a port named grpc. Did you mean web.service.consul or http.port.web.service.consul or Metrics.port.web.service.consul?
  - No instance of web has a port named 3000. Did you mean web-3000.service.consul?
