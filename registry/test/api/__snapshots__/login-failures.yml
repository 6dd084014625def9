a refused credential of a login is logged with the method and the reason, and without the JWT:
  - - 'Login with auth method "ci" failed: error validating claims: validation failed, token is expired (exp) {"sub":"web"}'
    - 'Login with auth method "ci" failed: no known key successfully validated the token signature {}'
    - 'Login with auth method "ci" failed: Permission denied: no binding rule of auth method "ci" matches, or the bound role or policy does not exist {"sub":"stranger"}'
    - 'Request refused: Permission denied: no binding rule of auth method "ci" matches, or the bound role or policy does not exist {"request":"POST /v1/acl/login","client":"127.0.0.1"}'
    - 'Login with auth method "ci" failed: error parsing token: compact JWS format must have three parts in base64url {}'
    - 'Request refused: ACL not found: auth method "cj" not found {"request":"POST /v1/acl/login","client":"127.0.0.1"}'
    - 'Request refused: ACL not found: auth method "<hidden>" not found {"request":"POST /v1/acl/login","client":"127.0.0.1"}'
    - 'Login with auth method "ci" failed: error validating claims: aud claim does not match any bound audience: received ["other\n\u001b[31m"] {"sub":"web"}'
while the issuer is unreachable a leader without keys is a problem, which starts and ends without a login:
  - - |-
      All logins with auth method ci fail, because the leader has no keys to verify them
      golden reports: fetching keys failed: Get "<url>/keys": expected status 200, received 503. Check that every server can reach the issuer. The leader retries automatically.
      registry acl auth-method read -name=ci
  - - |-
      All logins with an auth method fail, because the leader has no keys to verify them
      To see the auth method and the reason, use a token with acl = "read".
      registry acl auth-method list
the limits of logins apply to the Config of a method that is written, but not of one that is stored:
  - "500 Invalid Auth Method: BoundAudiences has 257 entries, expected at most 256; remove what no login needs"
the limits of logins apply to the regular expressions of all rules of a method together:
  - 500 the selectors of the auth method take more than 10000000 steps; use fewer or simpler regular expressions in its binding rules
the limits of logins apply to the number of rules of a method, and to the length of their selectors:
  - '500 Invalid Binding Rule: auth method "ci" can have at most 131072 characters in its selectors; use claims in BindName to combine rules, or create another auth method'
