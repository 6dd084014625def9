reading the options again names changed ports by their option, also when they were defaults before:
  - "agent: these changed options take effect only after a restart: ports"
