advice on refusals add to the message where the token is from and the rule that it needs, and repeat nothing:
  - - That is the token from -token ("web").
    - 'A policy with this rule allows it: key "a" { policy = "write" }'
  - - That is the agent's default token ("web"). Give another with -token-file, -token or CONSUL_HTTP_TOKEN.
    - 'A policy with this rule allows it: key "a" { policy = "write" }'
advice on refusals suggest no rule for all names where the one name is kept back:
  - - That is the agent's default token ("web"). Give another with -token-file, -token or CONSUL_HTTP_TOKEN.
    - The log of the agent has that name, in the line "Request refused".
advice on refusals name the token and what it lacks where an agent of a former build does not:
  - - The token from CONSUL_HTTP_TOKEN (4be5, "web") lacks key:write on "app/a:b".
    - 'A policy with this rule allows it: key "app/a:b" { policy = "write" }'
advice on refusals name the source of the token that counted:
  - - "There is no token with the secret from -token: it was deleted, has expired, or is of another cluster."
  - - "There is no token with the secret from CONSUL_HTTP_TOKEN_FILE /run/token, which counts before -token: it was deleted, has expired, or is of another cluster."
  - - "There is no token with the secret from -token-file /a: it was deleted, has expired, or is of another cluster."
  - - "There is no token with the secret from CONSUL_HTTP_TOKEN: it was deleted, has expired, or is of another cluster."
advice on refusals say whose token counted when none was given:
  - - No token was given (-token-file, -token or CONSUL_HTTP_TOKEN), and the anonymous one lacks a permission.
  - - No token was given (-token-file, -token or CONSUL_HTTP_TOKEN), and the agent's default token (4be5, "web") lacks a permission.
  - - No token was given (-token-file, -token or CONSUL_HTTP_TOKEN).
advice on refusals tell a token that does not exist from a request for something that does not:
  - - There is no such policy; "acl policy list" shows those there are.
advice on refusals say how access control is switched on:
  - - Access control is off. "registry secure" switches it on; on Docker hosts, scripts/join.sh --secure does.
advice on refusals say how to get in when the management token is lost:
  - "There is a management token already. If it is lost: write 12 into the file acl-bootstrap-reset in the data directory of the leader (10.0.0.1:8300), and do this again."
  - - "There is a management token already. If it is lost: write 12 into the file acl-bootstrap-reset in the data directory of the leader, and do this again."
advice on refusals do not call a token unknown while the agent knows none:
  - - The log of the agent says why it reaches no server.
advice on lists without the rows that a token may not read names the token and the command that says more:
  - 'There are rows that the token from -token may not read; see: acl why "GET /v1/catalog/nodes"'
