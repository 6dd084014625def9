the registrator as a process explains a container, and says what it would do, without doing it:
  - - "    not registered: the agent does not have this service. If a registrator is running with these options, check its log for the reason"
    - "    address: the -ip option"
the registrator as a process in the private network, ends to be started again when it gets its first token:
  - a token has appeared in /token; exiting so that the container restarts and uses it
