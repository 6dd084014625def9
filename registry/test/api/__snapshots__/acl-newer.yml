templated policies are refused with an unknown name, or a variable that is missing, needless or no name:
  - 500 no such ACL templated policy with Name "builtin/nope"; expected one of builtin/api-gateway, builtin/dns, builtin/node, builtin/nomad-client, builtin/nomad-server, builtin/service
  - 400 no such ACL templated policy with Name "builtin/nope"; expected one of builtin/api-gateway, builtin/dns, builtin/node, builtin/nomad-client, builtin/nomad-server, builtin/service
  - 500 templated policy "builtin/node" needs the variable "name"
  - 400 templated policy "builtin/node" needs the variable "name"
  - 500 templated policy "builtin/dns" has no variables
  - 400 templated policy "builtin/dns" has no variables
  - "500 templated policy \"builtin/service\" has the invalid name \"a\\\" {}\": expected up to 256 lowercase letters, digits, '-' and '_', starting and ending with a letter or digit"
  - "400 templated policy \"builtin/service\" has the invalid name \"a\\\" {}\": expected up to 256 lowercase letters, digits, '-' and '_', starting and ending with a letter or digit"
policies of newer Consuls rules for the mesh are stored, those for peerings with a warning:
  - - 'line 2: "peering" is stored but has no effect, because Rollcall has no service mesh'
