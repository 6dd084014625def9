commands under access control give a token a name and templates, and show all its rules:
  - |
    Expected -var with one templated policy, received 0
commands under access control ask at a terminal before a token loses what was not mentioned, and warn a script:
  - "Warning: this takes service identity web, node identity host1 away from the token; -merge-service-identities -merge-node-identities keeps it"
commands under access control say that a restored snapshot has replaced the token of the command:
  - |
    Restored snapshot
    Its tokens have replaced those of the cluster, and the one of this command is not among them. Go on with a management token of the time of the snapshot; without one, "acl bootstrap" says how to make another.
commands under access control explain a request before it is sent:
  - |
    PUT /v1/kv/a: refused
    Token: 00000000-0000-0000-0000-000000000002, "Anonymous Token"
    Needs key:write on "a": refused, no rule is about it, and the default policy is deny
      A policy with this rule allows it: key "a" { policy = "write" }
  - 'Needs service:write on "web": allowed, service_prefix "" = "write" in policy global-management'
