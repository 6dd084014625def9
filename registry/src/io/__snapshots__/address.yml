an address needs a port when there is no default:
  - 'BadRequest: expected an address as host:port, received "host"'
