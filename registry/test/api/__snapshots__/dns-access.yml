DNS with access control says once why DNS finds nothing, and when it does again:
  - 'warn DNS finds no names, because its token may read no node: set acl.tokens.dns to a token with node_prefix "" and service_prefix "" read, or give the anonymous token such a policy'
  - 'warn DNS finds no services, because its token may read none: set acl.tokens.dns to a token with node_prefix "" and service_prefix "" read, or give the anonymous token such a policy'
  - 'warn DNS answers no names, because its token does not exist: set acl.tokens.dns to a token with node_prefix "" and service_prefix "" read, or give the anonymous token such a policy'
  - info DNS can see nodes and services
