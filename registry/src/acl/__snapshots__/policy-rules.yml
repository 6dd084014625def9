rules of a policy broken JSON counts as far as it does in Consul, with a warning:
  - - 'line 2: expected "," or "}", received the end. This is no JSON: nothing after it counts'
rules of a policy what has no effect gets a warning with its line:
  - - 'line 2: "sevice" has no effect: expected agent, event, key, node, query, service, session, each also with _prefix; acl, keyring, mesh or operator'
    - 'line 3: session "" covers the empty name alone; session_prefix "" covers all'
    - 'line 4: "sop" has no effect in a rule for keys'
    - 'line 4: key "app/" covers this key alone; key_prefix "app/" covers everything below it'
    - 'line 5: service_prefix "web-*" covers names with the letter *, which is no wildcard'
rules of a policy a rule for mesh that cannot be read costs a policy no other rule:
  - - 'line 1: "mesh" has no effect: expected "read", "write" or "deny"'
rules of a policy brackets in brackets without end are refused:
  - "BadRequest: Failed to parse ACL rules: At 1:130: expected at most 64 levels of brackets"
  - "BadRequest: Failed to parse ACL rules: At 1:69: expected at most 64 levels of brackets"
  - 'BadRequest: Failed to parse ACL rules: line 1: expected at most 64 levels of brackets, received "{"'
