parseOptions of the client says every mistake at once:
  - - --once takes no value, got "yes"
    - unexpected argument "word"
    - unknown option --bogus
    - --service needs a value
    - the registry must be a URL like http://127.0.0.1:8500, got "x"
    - the DNS server must be an IP address with or without a port, got "host1"
    - --interval must be a time above zero like 1, 0.5, 500ms or 2s, got "0"
