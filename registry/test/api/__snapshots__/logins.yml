auth methods and binding rules are refused with the reason:
  - '500 Invalid Binding Rule: invalid BindName: expected "}" but found end of string'
  - "500 Invalid Binding Rule: BindVars can be used only with BindType templated-policy"
  - '500 Invalid Binding Rule: no such ACL templated policy with Name "builtin/${value.sub}"; expected one of builtin/api-gateway, builtin/dns, builtin/node, builtin/nomad-client, builtin/nomad-server, builtin/service'
  - '500 Invalid Binding Rule: templated policy "builtin/service" needs the variable "name"'
  - "500 Invalid Auth Method: error checking JWKSURL: expected an http:// or https:// URL without a user name or password"
a login is refused when no rule gives anything:
  - '403 Permission denied: no binding rule of auth method "ci" matches, or the bound role or policy does not exist'
a login is one event with many others, and its token ends with its method:
  - - login 11 services web
    - "logout 10 "
    - "method-changed 1 new binding rule: service ${value.sub}"
    - "method-created 1 "
    - method-deleted 1 1 token had it
keys from a URL are found by discovery, over HTTPS with the authority of the method:
  - '500 Invalid Auth Method: error checking OIDCDiscoveryURL: fetching keys failed: expected the issuer "<url>/other", but the provider reports "<url>"'
