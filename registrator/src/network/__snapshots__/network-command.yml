the options of "registrator network" are rejected if they are unknown, have no value or have an invalid value:
  - "Error: unknown option -prot"
  - "Error: -port requires a value: N"
  - 'Error: -mtu: expected a number from 576 to 65535, received "9"'
  - "Error: expected one agent address such as consul://127.0.0.1:8500, received remove"
  - 'Error: -listener-port: expected a number from 1 to 65535, received "0"'
