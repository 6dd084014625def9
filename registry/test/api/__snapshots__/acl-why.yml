why a request is allowed or refused does not tell the names of rows that the token may not read:
  - - Rows that the token may not read are left out
why a request is allowed or refused a question that cannot be answered says what is missing:
  - expected ?request=, such as GET /v1/kv/a, or ?name= with a name as DNS is asked for it
  - 'there is no request "GET /v1/nothing": expected one such as GET /v1/kv/a'
  - "the permissions that this request needs depend on its body (Request decode failed: EOF); send the body to this URL with POST [body-required]"
