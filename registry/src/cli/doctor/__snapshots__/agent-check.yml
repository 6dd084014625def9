the check of the agent says how to start one that does not run, as this host starts it:
  - "cannot reach an agent at 127.0.0.1:8500: connection refused"
the check of the agent names the agent of this host where the environment leads elsewhere:
  - Check that the agent is running on that host, that it listens on that address (-client), and that firewalls allow the port.
  - An agent on this host uses that address, but it is hung or still starting. If the problem persists, restart the agent.
the check of the agent does not call the agent of this host another program, whatever it answers:
  - - "the process listening on 127.0.0.1:8500 is not an agent: it says 429"
    - "the agent at 127.0.0.1:8500 did not return its status: it says 429"
