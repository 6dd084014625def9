why a request is allowed or refused does not tell the names of rows that the token may not read:
  - - Rows that the token may not read are left out
why a request is allowed or refused a question that cannot be answered says what is missing:
  - expected ?request=, such as GET /v1/kv/a, or ?name= with a name as DNS is asked for it
  - 'there is no request "GET /v1/nothing": expected one such as GET /v1/kv/a'
  - "what the request needs depends on its body: send its body to this address with POST (Request decode failed: EOF)"
