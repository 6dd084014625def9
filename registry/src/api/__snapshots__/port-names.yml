a named port is explained on the page DNS, which leads to the service of a further port of a container:
  - '10.0.0.2:80 is excluded: it has no port named "metrics"'
  - No instance of web has a port called grpc. There are web.service.consul, http.port.web.service.consul, Metrics.port.web.service.consul.
  - No instance of web has a port called 3000. There is web-3000.service.consul.
