reading the options again names changed ports by their option, also when they were defaults before:
  - "agent: these options have changed and count at the next start only: ports"
