services and checks of the configuration change nothing if one of them is invalid:
  - 'BadRequest: Failed to register check "b": ServiceID "nobody" does not exist'
  - 'BadRequest: service ID "consul" is reserved for the server itself; choose a different ID'
  - 'BadRequest: check ID "serfHealth" is reserved for a built-in check; choose a different ID'
  - 'BadRequest: Failed to register check "b": ServiceID "web1" does not exist'
alias checks follow a node or its service in the catalog:
  - critical Node n3 could not be found
