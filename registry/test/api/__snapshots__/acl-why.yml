why a request is allowed or refused does not tell the names of rows that the token may not read:
  - - Results that the token cannot read are omitted
why a request is allowed or refused a question that cannot be answered says what is missing:
  - specify ?request= with a request such as GET /v1/kv/a, or ?name= with a DNS name
  - unknown API request "GET /v1/nothing"; specify a request such as GET /v1/kv/a
  - "the permissions that this request needs depend on its body (Request decode failed: EOF); send the body to this URL with POST [body-required]"
why a request is allowed or refused hides the DNS token and its rules without acl:read, and names the permission:
  - - To see this token and its rules, use a token with acl:read
