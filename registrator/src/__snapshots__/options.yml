parseOptions of the registrator takes the programs whose labels count from the environment, too:
  - - -labels must be a list of prometheus and traefik, got "caddy"
parseOptions of the registrator says every mistake at once:
  - - '-internal: expected true or false, received "perhaps"'
    - "flag provided but not defined: -bogus"
    - -ip must be an IP address that other hosts can reach, got "host3"
    - -ttl and -ttl-refresh must be given together
    - -deregister must be "always" or "on-success", got "never"
    - -resync must be a whole number of at least 0, got "soon"
    - -retry-interval must be a whole number of at least 1, got "0"
    - the agent address must be consul://HOST:PORT, consul-tls://HOST:PORT or consul-unix:///PATH, got "etcd://127.0.0.1"
parseOptions of the registrator a refresh must come before the end of the TTL:
  - - -ttl (5) must be longer than -ttl-refresh (5)
parseOptions of the registrator says which options have no meaning together:
  - -network requires -internal; without -internal, set SERVICE_NETWORK on a container to choose its network
  - -ttl cannot be combined with -once, because the registrator must keep running to refresh the TTL checks
  - -hostname has no effect with -docker, which sets a name for each Docker daemon
parseOptions of the registrator wants exactly one registry, after the options:
  - - expected one agent address such as consul://127.0.0.1:8500 after the options, got none
  - - option -internal must come before "consul://a"
  - - option -internal must come before "web"
  - "flag needs an argument: -ip"
parseOptions of the registrator the socket that only shows needs no more than a place:
  - - unexpected argument "y" after the address of socket-proxy
    - the listen address must be HOST:PORT, such as 127.0.0.1:9000, got "x"
