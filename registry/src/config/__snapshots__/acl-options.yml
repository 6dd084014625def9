options of access control a primary datacenter that is another one gets a warning if its tokens are not copied:
  - - tokens from datacenter "dc2" are not valid in this datacenter unless you set acl.enable_token_replication = true (see docs/reference/access-control.md)
options of access control mistakes are named in Consul's words, with what was expected:
  - - 'Unsupported default ACL policy: x; expected acl.default_policy to be one of "allow", "deny"'
    - 'Unsupported down ACL policy: y; expected acl.down_policy to be one of "extend-cache", "async-cache", "allow", "deny"'
  - - "failed to parse /c.hcl: 'acl' expected a map, got 'slice'; specify it only once"
options of access control a secret is in no message:
  - - "failed to parse /c.hcl: acl.tokens.agent: expected a string, received a different type (value hidden)"
options of access control warns of a policy that does not count, and of a secret that can be guessed:
  - - 'acl.default_policy = "deny" has no effect without acl.enabled = true: all requests are allowed'
    - acl.tokens.initial_management is not a UUID and may be easier to guess; generate a secret with "uuidgen"
