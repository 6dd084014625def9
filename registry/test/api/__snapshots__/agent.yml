the agent reports that force-leave does not remove an alive member:
  - golden is alive and stays a member; let it leave by itself, or stop it and ask again
