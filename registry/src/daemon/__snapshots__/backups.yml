an old backup that cannot be deleted holds up no other, and is a problem for as long as it is there:
  - The backup of golden is saved, but older ones cannot be deleted
