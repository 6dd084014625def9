the leader marks an agent that cannot write, and removes the mark only when that agent says that it can:
  - - Its certificate has ended, and the servers refuse it.
