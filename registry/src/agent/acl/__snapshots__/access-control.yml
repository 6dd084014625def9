access control DNS and the agent have their own tokens, else the default one; an unknown one is named by its option:
  - "AclNotFound: ACL not found: there is no token with the secret in acl.tokens.dns of this agent"
