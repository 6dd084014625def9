advice on refusals add to the message where the token is from and the rule that it needs, and repeat nothing:
  - - The request used the token from -token ("web").
    - 'To allow the request, add this rule to a policy of the token (and remove any deny rule for the same name): key "a" { policy = "write" }'
  - - The request used the agent's default token ("web"). Provide a different token with -token-file, -token or CONSUL_HTTP_TOKEN.
    - 'To allow the request, add this rule to a policy of the token (and remove any deny rule for the same name): key "a" { policy = "write" }'
advice on refusals suggest no rule for all names where the one name is kept back:
  - - The request used the agent's default token ("web"). Provide a different token with -token-file, -token or CONSUL_HTTP_TOKEN.
    - To find the name, look for "Request refused" in the agent log.
advice on refusals name the token and what it lacks where the message does not:
  - - The token from CONSUL_HTTP_TOKEN (4be5, "web") lacks key:write on "app/a:b".
    - 'To allow the request, add this rule to a policy of the token (and remove any deny rule for the same name): key "app/a:b" { policy = "write" }'
advice on refusals name the source of the token that counted:
  - - The secret from -token does not match any token. The token was deleted, has expired, or belongs to another cluster.
  - - The secret from CONSUL_HTTP_TOKEN_FILE /run/token (which overrides -token) does not match any token. The token was deleted, has expired, or belongs to another cluster.
  - - The secret from -token-file /a does not match any token. The token was deleted, has expired, or belongs to another cluster.
  - - The secret from CONSUL_HTTP_TOKEN does not match any token. The token was deleted, has expired, or belongs to another cluster.
advice on refusals say whose token counted when none was given:
  - - No token was provided (-token-file, -token or CONSUL_HTTP_TOKEN), and the anonymous token lacks a permission.
  - - No token was provided (-token-file, -token or CONSUL_HTTP_TOKEN), and the agent's default token (4be5, "web") lacks a permission.
  - - No token was provided (-token-file, -token or CONSUL_HTTP_TOKEN).
advice on refusals tell a token that does not exist from a request for something that does not:
  - - The policy does not exist. Run "registry acl policy list" to see what is available.
advice on refusals say how access control is switched on:
  - - Access control is disabled. To enable it, run "registry secure", or "scripts/join.sh --secure" on a Docker host.
advice on refusals say how to get in when the management token is lost:
  - The cluster already has a management token. If you have lost it, write 12 to the file acl-bootstrap-reset in the data directory of the leader (10.0.0.1:8300), then run this command again.
  - - The cluster already has a management token. If you have lost it, write 12 to the file acl-bootstrap-reset in the data directory of the leader, then run this command again.
advice on refusals do not call a token unknown while the agent knows none:
  - - Check the agent log to see why the agent cannot reach a server.
advice on lists without the rows that a token may not read says how to pass a token if none was given:
  - |-
    Some results are hidden because requests without a token may not read them. For details, run: registry acl why "GET /v1/catalog/nodes"
    To pass a token, set CONSUL_HTTP_TOKEN, or use -token or -token-file. The management token can read everything.
    It was printed once, by "scripts/join.sh" or "registry secure", when the cluster was secured.
advice on lists without the rows that a token may not read names the token and the command that says more:
  - 'Some results are hidden because the token from -token may not read them. For details, run: registry acl why "GET /v1/catalog/nodes"'
