parseOptions of the client says every mistake at once:
  - - --once takes no value, got "yes"
    - unexpected argument "word"
    - unknown option --bogus
    - --service requires a value
    - the agent address must be a URL such as http://127.0.0.1:8500, got "x"
    - the DNS server must be an IP address with an optional port, got "host1"
    - --interval must be a positive duration such as 1, 0.5, 500ms or 2s, got "0"
