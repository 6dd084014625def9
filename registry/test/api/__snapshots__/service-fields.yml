a service that is registered by agent is refused in words for invalid ports, and as a part of the mesh:
  - "Invalid Ports: each port must have a Name, received http:8080 (Default), :81"
  - "Invalid Ports: each Port must be between 1 and 65535, received a:0 (Default)"
  - "Invalid Ports: each Port must be between 1 and 65535, received a:65536 (Default)"
  - "Invalid Ports: each port must have a unique Name (ignoring case, as DNS does), received http:8080 (Default), HTTP:1"
  - "Invalid Ports: exactly one port must be marked as Default, received http:8080, metrics:9090"
  - "Invalid Ports: exactly one port must be marked as Default, received http:8080 (Default), metrics:9090 (Default)"
  - "Invalid Ports: omit Port 80, which is not the Default port, received http:8080 (Default)"
  - Kind "connect-proxy" is not supported by this version
  - Kind "api-gateway" is not supported by this version
newer fields of services and checks that are not kept are named in the log, also those of nodes and checks:
  - - "ignored the service field Connect in a registration: Rollcall does not use it"
    - "ignored the node field Locality in a registration: Rollcall does not use it"
    - "ignored the check field ExposedPort in a registration: Rollcall does not use it"
    - "ignored the check field Definition.SessionName in a registration: Rollcall does not use it"
    - "ignored the check field Namespace in a registration: Rollcall does not use it"
newer fields of services and checks of a proxy in an archive are counted, and the service is restored:
  - - service mesh settings (the services are restored as ordinary services)
