services of others an id somebody else has stays theirs; it says so once:
  - "  warning: container redis.0: its service ID host1:redis.0:6379 is registered by another client and was left unchanged; use -adopt to take over services from gliderlabs/registrator"
services of others takes over what it left under the id of an engine that was installed anew, when told to:
  - "warn: container redis.0: its service ID host1:redis.0:6379 is registered for another Docker daemon (FORMER) and was left unchanged; if this daemon replaced that daemon, use -adopt to take over its services"
