requests under access control a refusal is logged with the token, what it lacks and the rule that decided, never with the secret:
  - - warn
    - Request refused
    - policy of-token-1 has key_prefix "app/" = "read"
