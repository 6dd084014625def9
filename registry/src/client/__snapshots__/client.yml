Client refuses names that a request path would turn into others, and sends nothing:
  - 'InvalidName: "a//b" cannot be used in an HTTP request: a name must not start with "/" or contain an empty, "." or ".." path segment'
Client reports why there was no answer, from the innermost cause:
  - "Unreachable: http://registry:8500 cannot be reached: connect ECONNREFUSED 127.0.0.1:8500"
Client a request that takes too long is given up and called unreachable:
  - "Unreachable: http://registry:8500 did not respond within 1563 ms"
