parseOptions of the registrator takes the programs whose labels count from the environment, too:
  - - -labels must be a list of prometheus and traefik, got "caddy"
parseOptions of the registrator says every mistake at once:
  - - -internal must be true or false, got "perhaps"
    - unknown option -bogus
    - -ip must be an IP address that others can reach, got "host3"
    - -ttl and -ttl-refresh must be given together
    - -deregister must be "always" or "on-success", got "never"
    - -resync must be a whole number of at least 0, got "soon"
    - -retry-interval must be a whole number of at least 1, got "0"
    - the registry must be consul://HOST:PORT, consul-tls://HOST:PORT or consul-unix:///PATH, got "etcd://127.0.0.1"
parseOptions of the registrator a refresh must come before the end of the TTL:
  - - -ttl (5) must be longer than -ttl-refresh (5)
parseOptions of the registrator says which options have no meaning together:
  - -network needs -internal; without it a container's SERVICE_NETWORK says the network
  - -ttl needs a registrator that stays, for with -once nobody keeps it passing
  - -hostname has no effect with -docker, which names the host of each engine
parseOptions of the registrator wants exactly one registry, after the options:
  - - expected one registry address like consul://127.0.0.1:8500 after the options, got none
  - - option -internal must come before "consul://a"
  - - option -internal must come before "web"
  - "-ip needs a value: ADDRESS"
parseOptions of the registrator the socket that only shows needs no more than a place:
  - - unexpected "y" after the address of socket-proxy
    - the place to listen must be HOST:PORT, as 127.0.0.1:9000, got "x"
