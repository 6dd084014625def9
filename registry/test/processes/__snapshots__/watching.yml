programs that wait for the agent kv get shows each new value, across a restart of the agent:
  - |
    No key exists at: app/none; waiting for it to be created
  - |
    Deleted: app/color
