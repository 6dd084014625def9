services and checks of the configuration change nothing if one of them is invalid:
  - 'BadRequest: Failed to register check "b": ServiceID "nobody" does not exist'
  - 'BadRequest: service id "consul" is that of this server itself; choose another ID'
  - "BadRequest: check id \"serfHealth\" is that of the cluster's own check; choose another"
  - 'BadRequest: Failed to register check "b": ServiceID "web1" does not exist'
alias checks follow a node or its service in the catalog:
  - critical Node n3 could not be found
