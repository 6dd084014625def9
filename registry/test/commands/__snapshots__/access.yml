commands under access control give a token a name and templates, and show all its rules:
  - |
    -var requires exactly one templated policy, received 0
commands under access control ask at a terminal before a token loses what was not mentioned, and warn a script:
  - "Warning: this removes service identity web, node identity host1 from the token; use -merge-service-identities -merge-node-identities to prevent that"
commands under access control say that a restored snapshot has replaced the token of the command:
  - |
    Restored snapshot
    The snapshot replaced the cluster's ACL tokens, and the token that you used no longer exists. Use a management token that was valid when the snapshot was taken. If you do not have one, run "acl bootstrap" for instructions on creating a new one.
commands under access control explain a request before it is sent:
  - |
    PUT /v1/kv/a: denied
    Token: 00000000-0000-0000-0000-000000000002, "Anonymous Token"
    Requires key:write on "a": denied because no rule matches and the default policy is deny
      To allow it, add this rule to a policy: key "a" { policy = "write" }
  - 'Requires service:write on "web": allowed by service_prefix "" = "write" in policy global-management'
