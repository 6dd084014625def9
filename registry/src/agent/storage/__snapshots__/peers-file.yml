"raft/peers.json [\n\"10.1.0.1:8300\",\n] is refused, with what is wrong and where":
  - 'Refused: invalid JSON: line 3: remove the comma before "]"'
raft/peers.json {} is refused, with what is wrong and where:
  - 'Refused: expected a list of servers, each with "id" and "address", received {}'
raft/peers.json [] is refused, with what is wrong and where:
  - 'Refused: expected a list of servers, each with "id" and "address", received []'
raft/peers.json [7] is refused, with what is wrong and where:
  - 'Refused: server 1 of 1: expected an object with "id" and "address", or an address, received 7'
raft/peers.json [{"id":"adf4238a-882b-9ddc-4a9d-5b6758e4159e","address":"10.1.0.1:8300"},{"address":"10.1.0.2:8300"}] is refused, with what is wrong and where:
  - 'Refused: server 2 of 2: expected "id" to be a node ID, received nothing'
raft/peers.json [{"id":"adf4238a-882b-9ddc-4a9d-5b6758e4159e"}] is refused, with what is wrong and where:
  - 'Refused: server 1 of 1: expected "address" to be host:port, received nothing'
raft/peers.json [{"id":"adf4238a-882b-9ddc-4a9d-5b6758e4159e","address":"10.1.0.1"}] is refused, with what is wrong and where:
  - 'Refused: server 1 of 1: expected an address as host:port, received "10.1.0.1"'
raft/peers.json [{"id":"adf4238a-882b-9ddc-4a9d-5b6758e4159e","address":"10.1.0.1:0"}] is refused, with what is wrong and where:
  - 'Refused: server 1 of 1: expected a port greater than 0, received "10.1.0.1:0"'
raft/peers.json ["10.1.0.1:0"] is refused, with what is wrong and where:
  - 'Refused: server 1 of 1: expected a port greater than 0, received "10.1.0.1:0"'
raft/peers.json [{"id":"adf4238a-882b-9ddc-4a9d-5b6758e4159e","address":"10.1.0.1:8300","non_voter":"no"}] is refused, with what is wrong and where:
  - 'Refused: server 1 of 1: expected "non_voter" to be true or false, received "no"'
raft/peers.json [{"id":"adf4238a-882b-9ddc-4a9d-5b6758e4159e","adress":"10.1.0.1:8300"}] is refused, with what is wrong and where:
  - 'Refused: server 1 of 1: unknown field "adress" (the valid fields are "id", "address" and "non_voter")'
