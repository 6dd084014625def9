default_intention_policy is taken, with a warning for whatever may be thought to stop a connection:
  - - 'default_intention_policy = "deny" stops no connection: there is no service mesh here'
    - 'default_intention_policy has no effect: expected "allow" or "deny", received "Deny"'
