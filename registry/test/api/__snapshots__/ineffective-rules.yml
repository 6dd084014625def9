a selector that cannot see its claim is rejected:
  - "500 invalid Binding Rule: Selector is invalid: \"value.taem\" is not mapped: the auth method maps value.team, value.sub and list.groups; correct the name, or add it to the method's ClaimMappings"
  - "500 invalid Binding Rule: Selector is invalid: \"list.team\" is not mapped: the auth method maps value.team, value.sub and list.groups; correct the name, or add it to the method's ListClaimMappings"
  - '500 invalid Binding Rule: Selector is invalid: "value.sub" is compared as text, because a selector cannot compare two claims; compare the claim with a constant in quotes'
a selector that cannot see its claim grants nothing if it is stored, and is a problem until it is corrected:
  - - |-
      Binding rule aaaaaaaa-0000-0000-0000-000000000001 of auth method ci cannot read its claims
      The rule grants nothing that depends on those claims. Cause: "value.taem" is not mapped: the auth method maps value.team, value.sub and list.groups; correct the name, or add it to the method's ClaimMappings.
      registry acl binding-rule update -id=aaaaaaaa-0000-0000-0000-000000000001 -selector=SELECTOR
a claim mapping cannot be removed while a rule uses it:
  - "500 Invalid Auth Method: the new Config no longer maps value.team; first update or delete the binding rules that would lose a claim: aaaaaaaa-0000-0000-0000-000000000001"
an auth method that accepts no JWT is rejected if it requires two issuers:
  - '500 Invalid Auth Method: the iss claim of a JWT cannot equal both BoundIssuer "other" and OIDCDiscoveryURL "http://127.0.0.1:0"; remove BoundIssuer, or use JWKSURL'
an auth method that accepts no JWT is a problem if it is stored, and can be replaced:
  - - |-
      Auth method ci has an invalid configuration
      All logins with this method fail. Cause: Invalid Auth Method: error decoding config: 1 error(s) decoding: * '' has invalid keys: BoundClaims.
      registry acl auth-method update -name=ci -config=@FILE
a deny rule that would be ignored is rejected:
  - '500 Invalid Rules: a deny rule would be ignored, so correct or remove it: line 1: "key_prefx" has no effect: expected agent, event, key, node, query, service, session (each with an optional _prefix), acl, keyring, mesh or operator'
  - "500 Invalid Datacenters: a deny rule would be ignored, so correct or remove it: no datacenter can be named \"dc1,dc2\": expected lowercase letters, digits, '-' and '_'"
a deny rule that would be ignored is a problem if it is stored, and the other rules keep working:
  - - |-
      Policy of-a has a deny rule that has no effect
      Tokens may have access that the rule was meant to deny. Cause: line 1: "key_prefx" has no effect: expected agent, event, key, node, query, service, session (each with an optional _prefix), acl, keyring, mesh or operator.
      registry acl policy update -name=of-a -rules=@FILE
    - |-
      Token aaaaaaaa-0000-0000-0000-000000000001 has a deny rule that has no effect
      Tokens may have access that the rule was meant to deny. Cause: line 1: "key_prefix" has no effect: expected agent, event, key, node, query, service, session, acl, keyring, mesh or operator.
      registry acl token update -id=aaaaaaaa-0000-0000-0000-000000000001 -upgrade-legacy -policy-name=POLICY
