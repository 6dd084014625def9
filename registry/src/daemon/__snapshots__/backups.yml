an old backup that cannot be deleted holds up no other, and is a problem for as long as it is there:
  - Old backups on golden cannot be deleted
