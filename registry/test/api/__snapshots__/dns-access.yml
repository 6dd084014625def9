DNS with access control says once why DNS finds nothing, and when it does again:
  - 'warn DNS cannot resolve any names, because the DNS token cannot read any node: set acl.tokens.dns to a token that can read node_prefix "" and service_prefix "", or grant these permissions to the anonymous token'
  - 'warn DNS cannot resolve services, because the DNS token cannot read any service: set acl.tokens.dns to a token that can read node_prefix "" and service_prefix "", or grant these permissions to the anonymous token'
  - 'warn DNS cannot resolve any names, because the DNS token does not exist: set acl.tokens.dns to a token that can read node_prefix "" and service_prefix "", or grant these permissions to the anonymous token'
  - info the DNS token can now read nodes and services
