the check of the agent says how to start one that does not run, as this host starts it:
  - "no agent answers at 127.0.0.1:8500: connection refused"
the check of the agent names the agent of this host where the environment leads elsewhere:
  - Is it running on that host, does it listen there (-client), and do firewalls let its port through?
  - An agent of this host has that address and hangs, or has only just been started. Start it again if it stays so.
the check of the agent does not call the agent of this host another program, whatever it answers:
  - - "another program answers at 127.0.0.1:8500, and no agent: it says 429"
    - "the agent at 127.0.0.1:8500 does not tell about itself: it says 429"
