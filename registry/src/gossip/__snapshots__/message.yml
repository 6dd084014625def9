gossip messages nothing is refused:
  - "Malformed: expected at least 7 bytes, received 0"
gossip messages a stranger is refused:
  - "Malformed: not a gossip packet"
gossip messages a later version is refused:
  - "Malformed: expected packet version 2, received 3"
gossip messages a flipped bit is refused:
  - "Malformed: checksum does not match"
gossip messages a cut-off text is refused:
  - "Malformed: string of 5 bytes at byte 4 is truncated"
gossip messages a message without its length is refused:
  - "Malformed: message or packet is truncated at byte 1"
gossip messages a cut-off message is refused:
  - "Malformed: message or record of 23 bytes at byte 2 is truncated"
gossip messages a cut-off message of an unknown kind is refused:
  - "Malformed: message or record of 5 bytes at byte 2 is truncated"
gossip messages a message shorter than its fields is refused:
  - "Malformed: message or packet is truncated at byte 3"
gossip messages a number without end is refused:
  - "Malformed: number before byte 10 is above 9007199254740991"
gossip messages a length without end is refused:
  - "Malformed: number before byte 9 is above 9007199254740991"
gossip messages a name that is not UTF-8 is refused:
  - "Malformed: string at byte 4 is not UTF-8"
gossip messages an empty name is refused:
  - "Malformed: name before byte 4 is empty or has control characters"
gossip messages a name with a line break is refused:
  - "Malformed: name before byte 5 is empty or has control characters"
gossip messages a name of 300 bytes is refused:
  - "Malformed: number before byte 5 is above 255"
gossip messages a record of an unknown standing is refused:
  - "Malformed: unknown member status before byte 9"
gossip messages a record longer than its state is refused:
  - "Malformed: message or record of 9 bytes at byte 8 is truncated"
gossip messages port 0 is refused:
  - "Malformed: port before byte 8 is 0"
gossip messages more tags than a datagram holds is refused:
  - "Malformed: member record of 1228 bytes exceeds the limit of 1100"
gossip messages has a reason for each member that cannot be gossiped:
  - the name is empty or has control characters
  - the name is empty or has control characters
  - invalid advertise host ""
  - invalid advertise port 70000
  - the tag "a" is longer than 512 bytes
  - the name, address and tags take 1237 bytes, but the limit is 1100
