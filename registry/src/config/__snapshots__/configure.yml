configuration of the agent the HTTP ports are open to all with 200 connections each, unless a file says otherwise:
  - - 'http_config.allow_write_http_from: expected a network such as "10.0.0.0/8", received "10.0.0.0"'
    - 'http_config.allow_write_http_from: expected a network such as "10.0.0.0/8", received "10.0.0.0/33"'
    - 'http_config.allow_write_http_from: expected a network such as "10.0.0.0/8", received "host/8"'
    - 'http_config.allow_write_http_from: expected a network such as "10.0.0.0/8", received "::1/129"'
    - 'http_config.response_headers: "X Foo: bar" is not a valid header'
    - 'http_config.response_headers: "X-Foo: a<CRLF>b" is not a valid header'
    - "http_config.response_headers: content-length is set automatically and cannot be overridden"
configuration of the agent encryption of gossip is by a key that is one, and strict unless told otherwise:
  - - 'encrypt has invalid key: illegal base64 data at input byte 0; generate a key with "registry keygen"'
  - - 'encrypt has invalid key: key size must be 16, 24 or 32 bytes; generate a key with "registry keygen"'
configuration of the agent what gossip cannot be paced by is a mistake, what it should not be a warning:
  - - gossip_lan.probe_interval cannot be 10ms. Must be at least 100ms
    - gossip_lan.gossip_nodes cannot be -1. Must be at least 1
    - gossip_lan.suspicion_mult cannot be -1. Must be at least 1
    - 'reconnect_timeout_wan: time: invalid duration "x"'
  - - "reconnect_timeout is less than 8h: a node that is down overnight would be removed, along with its services and health checks"
    - "gossip_wan.probe_timeout is longer than probe_interval: indirect probes through other members will not be sent"
configuration of the agent the service "consul" of a file is left out on a server, which is listed so already:
  - - service "consul" is defined twice in /a.json; the last definition is used. Remove one definition, or change its ID
    - 'service "consul" is ignored: this ID is reserved for the servers; choose a different ID for your service'
configuration of the agent a key for gossip may come from a file or a shell with what stands around it:
  - - "encrypt is set to an empty value: gossip is not encrypted unless the data directory already contains a keyring"
  - - 'encrypt has invalid key: illegal base64 data at input byte 0 (found "@"); pass the contents of the file instead: -encrypt "$(cat key.txt)"'
configuration of the agent lists every mistake at once:
  - - "flag provided but not defined: -nope; did you mean -node?"
    - '-http-port: expected an integer, received "x"'
    - "'bootstrap = true' requires 'server = true'"
    - bootstrap_expect cannot be -1. Must be greater than or equal to zero
    - datacenter cannot be "bad.dc". Please use only [a-z0-9-_]
    - data_dir cannot be empty
    - 'client_addr: expected an IP address or one of {{ GetPrivateIP }}, {{ GetPublicIP }} or {{ GetInterfaceIP "eth0" }}, received "host"'
    - "ports.dns: expected a port up to 65535, received 70000"
    - 'start_join: expected an address as host:port, received "["'
    - "Invalid log level: loud. Valid log levels are: [TRACE DEBUG INFO WARN ERR ERROR]"
configuration of the agent one of several templates may find nothing, with a warning; all of them may not:
  - - 'client_addr: {{ GetInterfaceIP "docker0" }} does not match any address of this host (available: 10.0.77.22 on eth0); the template is ignored'
configuration of the agent a cloud to look for agents in is refused at the start with what to give instead:
  - - 'retry_join: cloud auto-join is not supported, received "provider=k8s label_selector=\"app=consul\"". List the addresses, or use a DNS name that resolves to all of them, such as a Kubernetes headless service'
"configuration of the agent DNS: the maximum staleness, the SOA record and recursors":
  - - "dns_config.soa.min_ttl: expected seconds from 0 to 2147483647, received -1"
    - 'dns_config.recursor_strategy: expected "sequential" or "random", received "first"'
configuration of the agent HTTP, DNS and each kind of gossip may have addresses of their own; HTTP a socket, too:
  - - 'addresses.dns: expected an IP address or one of {{ GetPrivateIP }}, {{ GetPublicIP }} or {{ GetInterfaceIP "eth0" }}, received "10.0.0"'
  - - 'addresses.http: expected an absolute path such as unix:///run/consul.sock, received "unix://c.sock"'
    - addresses.dns cannot be a unix socket, received "unix:///c.sock"; use addresses.http for a unix socket
    - 'unix_sockets.mode: expected octal digits such as "0660", received "0888"'
configuration of the agent files are HCL unless named *.json, -config-format says otherwise, and -hcl wins over all:
  - - '-config-format: expected json or hcl, received "yaml"'
configuration of the agent the log may go to files and to syslog, too:
  - - 'syslog_facility: expected one of KERN USER MAIL DAEMON AUTH SYSLOG LPR NEWS UUCP CRON AUTHPRIV FTP LOCAL0 LOCAL1 LOCAL2 LOCAL3 LOCAL4 LOCAL5 LOCAL6 LOCAL7, received "LOCAL9"'
    - 'log_rotate_duration: time: missing unit in duration "1"; use the units ms, s, m and h, for example "1h30m"'
configuration of the agent two services on one port are a mistake:
  - - ports.server and ports.http are both 8300; use a different port for each
configuration of the agent a path or a dashboard that cannot be is named, and the page is served all the same:
  - - 'ui_content_path: expected a path outside /v1/ that contains only letters, digits, "-", "_" and "/", received "/v1/"; serving the web UI at /ui/ instead'
  - - 'ui_config.dashboard_url_templates: expected a URL that starts with http:// or https://, received "javascript:1"; dashboard links are disabled'
configuration of the agent telemetry is off by default; invalid addresses and filter rules are mistakes:
  - - "failed to parse /t.json: invalid config key telemetry.dogstatsd"
    - 'telemetry.statsd_address: expected an address as host:port, received "a b"'
    - 'telemetry.prefix_filter: expected + or - followed by a metric name prefix, received "raft"'
configuration of the agent options for Datadog and cloud auto-join get a message with the alternative:
  - - "telemetry.dogstatsd_addr has no effect: metrics are sent in plain statsd format, which the Datadog agent also accepts; set telemetry.statsd_address"
    - "telemetry.dogstatsd_tags has no effect: Rollcall does not add these tags; configure them in the Datadog agent"
    - "telemetry.circonus_api_token has no effect: Circonus is not supported; set telemetry.statsd_address, or scrape the agent with Prometheus"
  - - 'retry_join: cloud auto-join is not supported, received "provider=aws tag_key=a tag_value=b". List the addresses, or use a DNS name that resolves to all of them, such as a Kubernetes headless service'
configuration of the agent help has flags by task, with their defaults:
  - |-
    DNS:
      -domain=<value>  DNS domain that the agent serves. Default: consul.
configuration of the agent services and checks of all files add up, and programs of theirs are off unless allowed:
  - - "enable_script_checks: anyone who can reach the HTTP API can run commands on this host; use enable_local_script_checks to allow script checks only in configuration files, or restrict writes with http_config.allow_write_http_from"
