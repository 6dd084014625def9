what the primary datacenter has is never forwarded in a circle, when each datacenter takes the other for the primary one:
  - 'datacenter "dc2" was asked as the primary one, but has "dc1" for that: primary_datacenter has to be the same everywhere'
