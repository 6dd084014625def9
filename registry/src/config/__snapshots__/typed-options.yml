options as people type them an address to join counts without the length of its network, and one that is none gets a warning:
  - - start_join must be an IP address or a host name, got "10.0.0"; the agent cannot join through this value
    - 'retry_join: "10.0.0.1/24" is treated as 10.0.0.1; omit the prefix length'
    - 'retry_join: "fd00::1/64" is treated as fd00::1; omit the prefix length'
options as people type them names of the web page may be a list, and addresses copied from a browser:
  - ui_config.host_names must be an IP address or a host name, got "*.example"
options as people type them a domain counts without quotes, blanks and dots around it:
  - domain must be a name such as "consul", got "my lan"; resolvers will not send queries for this domain
options as people type them a value with which DNS does not start is a mistake, unless DNS is off:
  - expected a recursor to be an IP address or address:port, received "dns.example"
  - expected alt_domain to be a domain like "consul", received "a..b"
  - expected a recursor to be an IP address or address:port, received "dns.example"
options as people type them ~/ is the home folder, except for an agent that has a folder called ~ already:
  - "data_dir: \"~/data\" refers to the directory named \"~\" in the agent's working directory, not your home directory; use an absolute path"
options as people type them a flag with a typographic dash is named:
  - "–server starts with a typographic dash; use a hyphen: -server"
options as people type them several pairs in one flag get a warning:
  - '-node-meta: "a:1,b:2" is treated as a single value; repeat the flag to pass multiple values'
options as people type them a gossip key without its last character is told so:
  - 'encrypt has invalid key: illegal base64 data at input byte 40; the trailing "=" is missing'
a configuration folder as people leave it a service or check of two files gets a warning that says which one counts:
  - - service "web" is defined in /c/a.json and in /c/b.json; the last definition is used. Remove one definition, or change its ID
    - check "disk" is defined in /c/c.hcl and in /c/d.hcl; the last definition is used. Remove one definition, or change its ID
a configuration folder as people leave it a file with the name of a copy gets a warning:
  - /c/site_old.hcl looks like a copy of site.hcl, but is also loaded; move it out of /c
  - /c/site - Copy.hcl looks like a copy of site.hcl, but is also loaded; move it out of /c
  - /c/site (1).hcl looks like a copy of site.hcl, but is also loaded; move it out of /c
  - /c/site.bak.hcl looks like a copy of site.hcl, but is also loaded; move it out of /c
  - /c/site copy 2.hcl looks like a copy of site.hcl, but is also loaded; move it out of /c
a configuration folder as people leave it a service with an address that is none gets a warning:
  - '/c/a.json: the service "web" will not be reachable through DNS: its address must be an IP address or a host name, got "10.0.0.9/24"; write 10.0.0.9'
a configuration folder as people leave it mistakes name their cause:
  - - 'failed to parse /a: invalid config key Name; to define a service, use {"service": {…}}'
    - "failed to parse /a: invalid config key Port"
  - - 'failed to parse /a: At 1:13: expected a value, received "“a”"; “ is a typographic quotation mark; write " instead'
  - - "failed to parse /a: At 1:13: expected a value, received \"'a'\"; strings must be in double quotes; write \" instead of '"
  - - 'failed to parse /a: At 2:1: expected a key, "=" or "{", received "{"; JSON does not allow comments; remove the comments above this line'
