a keyring has a maximum number of keys:
  - "Refused: the limit of 16 installed keys has been reached; remove the keys that are no longer in use"
