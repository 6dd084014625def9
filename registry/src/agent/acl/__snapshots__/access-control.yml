access control DNS and the agent have their own tokens, else the default one; an unknown one is named by its option:
  - "AclNotFound: ACL not found: this agent's acl.tokens.dns does not match any token"
