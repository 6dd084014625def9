Client refuses names that a request path would turn into others, and sends nothing:
  - 'InvalidName: "a//b" cannot be asked for over HTTP: expected a name that does not begin with "/" and has no empty, "." or ".." part'
Client reports why there was no answer, from the innermost cause:
  - "Unreachable: http://registry:8500 cannot be reached: connect ECONNREFUSED 127.0.0.1:8500"
Client a request that takes too long is given up and called unreachable:
  - "Unreachable: http://registry:8500 did not answer within 1563 ms"
