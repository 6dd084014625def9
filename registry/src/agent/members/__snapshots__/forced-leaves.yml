a member that is forced to leave stays when it is alive, which is reported at once:
  - - force-leave did not remove c1, because it is still alive; to remove it, stop its agent or run `leave` on that host
    - force-leave did not remove s1, because it is still alive; to remove it, stop its agent or run `leave` on that host
