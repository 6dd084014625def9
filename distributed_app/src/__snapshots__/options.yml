parseOptions of the application says every mistake at once:
  - - unknown option --bogus
    - unexpected argument "word"
    - --bind requires a value
    - the agent address must be a URL such as http://127.0.0.1:8500, got "host1:8500"
    - --port must be a number from 1 to 65534, got "0"
    - the DNS server must be an IP address with an optional port, got "host1"
