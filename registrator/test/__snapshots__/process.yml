the registrator as a process explains a container, and says what it would do, without doing it:
  - - "    not registered: the agent does not have it. The registrator's log says why, if one runs with these options"
    - "    address: the option -ip"
the registrator as a process in the private network, ends to be started again when it gets its first token:
  - "there is a token in /token: ending, to be started again with it"
