the socket that only shows is an engine to the registrator, events included; the rest is refused and said:
  - '{"message":"POST /containers/one/kill is not allowed: this proxy gives only read access to containers"}'
