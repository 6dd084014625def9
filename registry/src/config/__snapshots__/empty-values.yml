empty values that Consul accepts are ignored with a warning:
  - - "retry_join: ignoring an empty entry; check for an unset variable"
    - 'retry_interval: using the default instead of "0s"; set a value, or remove the option'
    - 'domain: using the default instead of ""; set a value, or remove the option'
a configuration entry in place of a configuration file gets a hint at "config write":
  - errors:
      - 'failed to parse /a.json: invalid config key Kind; this looks like a configuration entry, so load it with "registry config write /a.json"'
    warnings: []
