rules of a policy broken JSON counts as far as it does in Consul, with a warning:
  - - 'line 2: expected "," or "}", received the end of the input. The JSON is invalid, so everything after this point is ignored'
rules of a policy what has no effect gets a warning with its line:
  - - 'line 2: "sevice" has no effect: expected agent, event, key, node, query, service, session (each with an optional _prefix), acl, keyring, mesh or operator'
    - 'line 3: session "" matches only the empty name; use session_prefix "" to match all names'
    - 'line 4: "sop" has no effect in a rule for keys'
    - 'line 4: key "app/" matches only this exact key; use key_prefix "app/" to match all keys under it'
    - 'line 5: service_prefix "web-*" matches a literal *, because * is not a wildcard'
rules of a policy a misspelled field is named, and a key that starts with a slash gets a warning:
  - 'BadRequest: Invalid key_prefix policy: &acl.KeyRule{Prefix:"a", Policy:"", EnterpriseRule:acl.EnterpriseRule{}}: unknown field "polcy"; expected "policy"'
  - - 'line 1: key_prefix "/secret" matches only keys that are stored with a leading slash, which ordinary keys are not; remove the slash'
    - 'line 2: service "web*" matches a literal *, because * is not a wildcard'
rules of a policy a rule for mesh that cannot be read costs a policy no other rule:
  - - 'line 1: "mesh" has no effect: expected "read", "write" or "deny"'
rules of a policy brackets in brackets without end are refused:
  - "BadRequest: Failed to parse ACL rules: At 1:130: expected at most 64 levels of brackets"
  - "BadRequest: Failed to parse ACL rules: At 1:69: expected at most 64 levels of brackets"
  - 'BadRequest: Failed to parse ACL rules: line 1: expected at most 64 levels of nesting, received "{"'
