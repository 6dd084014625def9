services of others an id somebody else has stays theirs; it says so once:
  - "  warning: container redis.0: its id host1:redis.0:6379 is registered by somebody else and left alone; -adopt takes over what the original registrator left"
services of others takes over what it left under the id of an engine that was installed anew, when told to:
  - "warn: container redis.0: its id host1:redis.0:6379 is registered for another engine, FORMER, and left alone; -adopt takes over what a Docker that was replaced left"
