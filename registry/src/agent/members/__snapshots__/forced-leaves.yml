a member that is forced to leave stays when it is alive, which is reported at once:
  - - "c1 was to leave by force, but it is alive and stays a member: stop its agent, or run `leave` there, to have it gone"
    - "s1 was to leave by force, but it is alive and stays a member: stop its agent, or run `leave` there, to have it gone"
