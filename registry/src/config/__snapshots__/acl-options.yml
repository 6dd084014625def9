options of access control a primary datacenter that is another one gets a warning if its tokens are not copied:
  - - tokens of datacenter "dc2" do not count here without acl.enable_token_replication = true (docs/reference/access-control.md)
options of access control mistakes are named in Consul's words, with what was expected:
  - - 'Unsupported default ACL policy: x; expected acl.default_policy to be one of "allow", "deny"'
    - 'Unsupported down ACL policy: y; expected acl.down_policy to be one of "extend-cache", "async-cache", "allow", "deny"'
  - - "failed to parse /c.hcl: 'acl' expected a map, got 'slice'; give it once"
options of access control a secret is in no message:
  - - "failed to parse /c.hcl: acl.tokens.agent: expected a text, received something else"
options of access control warns of a policy that does not count, and of a secret that can be guessed:
  - - 'acl.default_policy = "deny" has no effect without acl.enabled = true: every request may do everything'
    - 'acl.tokens.initial_management is no UUID: such secrets are easier to guess; "uuidgen" makes one'
