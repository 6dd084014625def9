services and checks in configuration files start with a warning where the API refuses what an agent can run with:
  - - "web.hcl: check (\"c\"): Invalid check: FailuresBeforeWarning can't be higher than FailuresBeforeCritical"
    - 'web.hcl: service ("web"): Invalid Ports: exactly one port must be marked as Default, received a:80, b:81'
services and checks in configuration files are registered without their mesh, and a proxy is left out with its checks:
  - - 'web.hcl: services[0] ("web"): "connect" has no effect: Rollcall has no service mesh'
    - 'web.hcl: services[0] ("web"): "proxy" has no effect: Rollcall has no service mesh'
    - 'web.hcl: services[1] ("side") is ignored: its kind is "connect-proxy", and Rollcall has no service mesh'
services and checks in configuration files reports the mistake in {"service":5}:
  - - "failed to parse /c/web.json: service: expected an object, received 5"
services and checks in configuration files reports the mistake in {"service":{"name":"w","port":"80","taggs":[],"tags":"a","weights":{"passing":true}}}:
  - - 'failed to parse /c/web.json: service.port: expected an integer, received "80"'
    - "failed to parse /c/web.json: invalid config key service.taggs"
    - 'failed to parse /c/web.json: service.tags: expected a list of strings, received "a"'
    - "failed to parse /c/web.json: service.weights.passing: expected an integer, received true"
services and checks in configuration files reports the mistake in {"services":[{"name":"a"},{"name":"b","check":{"ttl":10},"checks":{}}]}:
  - - 'failed to parse /c/web.json: services[1].check.ttl: expected a duration such as "10s", received 10'
    - "failed to parse /c/web.json: services[1].checks: expected a list of objects, received {}"
services and checks in configuration files reports the mistake in {"services":[{"name":"b","Checks":[{"ttl":"1s"},{"header":{"a":"b"}}]}]}:
  - - 'failed to parse /c/web.json: services[0].Checks[1].header: expected an object whose values are lists of strings, received {"a":"b"}'
services and checks in configuration files reports the mistake in {"check":{"name":"c","http":"http://a","header":{"Authorization":"Bearer s3cr3t"}}}:
  - - "failed to parse /c/web.json: check.header: expected an object whose values are lists of strings, received an invalid value (hidden)"
services and checks in configuration files reports the mistake in {"service":{"port":1}}:
  - - "failed to parse /c/web.json: service: Missing service name"
services and checks in configuration files reports the mistake in {"service":{"name":"w","address":"0.0.0.0"}}:
  - - "failed to parse /c/web.json: service (\"w\"): Invalid service address; Consul accepts this address but never lists the service. Omit the address to use the node's address"
services and checks in configuration files reports the mistake in {"check":{"name":"c","ttl":"1d"}}:
  - - 'failed to parse /c/web.json: check.ttl: expected a duration such as "10s", received "1d"; use the units ms, s, m and h, for example "1h30m"'
services and checks in configuration files reports the mistake in {"checks":[{"name":"c","http":"x"}]}:
  - - 'failed to parse /c/web.json: checks[0] ("c"): Invalid check: Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks'
services and checks in configuration files reports the mistake in {"service":{"name":"w","tagged_addresses":{"lan":{"prt":1}}}}:
  - - "failed to parse /c/web.json: invalid config key service.tagged_addresses.lan.prt"
