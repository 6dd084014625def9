default_intention_policy is taken, with a warning for whatever may be thought to stop a connection:
  - - 'default_intention_policy = "deny" does not block any connections: Rollcall has no service mesh'
    - 'default_intention_policy has no effect: expected "allow" or "deny", received "Deny"'
