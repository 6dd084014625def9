the socket that only shows is an engine to the registrator, events included; the rest is refused and said:
  - '{"message":"POST /containers/one/kill is refused: this socket shows containers and changes nothing"}'
