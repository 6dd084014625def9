a keyring has a maximum number of keys:
  - "Refused: there are 16 keys installed already; remove those that are not used any more"
