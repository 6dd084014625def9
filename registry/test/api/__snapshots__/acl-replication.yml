what the primary datacenter has is never forwarded in a circle, when each datacenter takes the other for the primary one:
  - the request treats "dc2" as the primary datacenter, but that datacenter is configured to use "dc1"; set the same primary_datacenter everywhere
