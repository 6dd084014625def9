a service that is registered by agent is refused in words for invalid ports, and as a part of the mesh:
  - "Invalid Ports: give each port a Name, received http:8080 (Default), :81"
  - "Invalid Ports: expected each Port to be from 1 to 65535, received a:0 (Default)"
  - "Invalid Ports: expected each Port to be from 1 to 65535, received a:65536 (Default)"
  - "Invalid Ports: give each port another Name, as DNS ignores case, received http:8080 (Default), HTTP:1"
  - "Invalid Ports: mark exactly one port as Default, received http:8080, metrics:9090"
  - "Invalid Ports: mark exactly one port as Default, received http:8080 (Default), metrics:9090 (Default)"
  - "Invalid Ports: Port 80 is not the Default one; leave it out, received http:8080 (Default)"
  - Kind "connect-proxy" is not supported by this version
  - Kind "api-gateway" is not supported by this version
newer fields of services and checks that are not kept are named in the log, also those of nodes and checks:
  - - "Connect of a service was registered and is not kept: it has no meaning here"
    - "Locality of a node was registered and is not kept: it has no meaning here"
    - "ExposedPort of a check was registered and is not kept: it has no meaning here"
    - "Definition.SessionName of a check was registered and is not kept: it has no meaning here"
    - "Namespace of a check was registered and is not kept: it has no meaning here"
newer fields of services and checks of a proxy in an archive are counted, and the service is restored:
  - - mesh settings of services (these become ordinary ones)
