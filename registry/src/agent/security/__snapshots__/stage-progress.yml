the stages of a cluster that becomes protected the next one begins when every agent has arrived, and none before:
  - - b has not completed this stage yet
the stages of a cluster that becomes protected a failed agent keeps it back, one that has left does not:
  - - 'b is marked as failed: start it, or remove it with "force-leave"'
