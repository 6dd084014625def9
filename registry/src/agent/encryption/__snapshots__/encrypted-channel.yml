an encrypted channel keeps an agent without the key out, and both are told at once:
  - sender:
      - "[warn] lan: not taken by the other side: Remote state is encrypted and encryption is not configured; start this agent with -encrypt and the key of the pool from=somewhere:1"
    receiver:
      - "[warn] lan: dropped what came in: Encryption is configured but remote state is not encrypted: received an unencrypted packet, and encrypt_verify_incoming is on from=somewhere:1"
an encrypted channel keeps an encrypted agent at one without out, and both are told at once:
  - sender:
      - "[warn] lan: not taken by the other side: Encryption is configured but remote state is not encrypted: that agent has no key; start it with -encrypt and the key of this one, or this one without from=somewhere:1"
    receiver:
      - "[warn] lan: dropped what came in: Remote state is encrypted and encryption is not configured; if this agent belongs to that pool, start it with -encrypt and the key of the pool from=somewhere:1"
an encrypted channel keeps an agent with another key out, and both are told at once:
  - sender:
      - '[warn] lan: not taken by the other side: No installed keys could decrypt the message; that agent has other keys than this one: compare "keyring -list" there with -encrypt here, and with the keyring file if there is one from=somewhere:1'
    receiver:
      - "[warn] lan: dropped what came in: No installed keys could decrypt the message; another pool, or an agent with another key from=somewhere:1"
an encrypted channel keeps an agent that has the key and does not seal out, and both are told at once:
  - sender:
      - "[warn] lan: not taken by the other side: that agent takes only what is encrypted, and encrypt_verify_outgoing is off here from=somewhere:1"
    receiver:
      - "[warn] lan: dropped what came in: Encryption is configured but remote state is not encrypted: received an unencrypted packet, and encrypt_verify_incoming is on from=somewhere:1"
an encrypted channel accepts a notice only for a frame that was sent recently, and answers none:
  - that agent does not take what this one says; is it newer?
an encrypted channel does not wait for an answer that it cannot decrypt, when the other agent uses another key already:
  - "10.0.0.2: its answer cannot be read: No installed keys could decrypt the message; another pool, or an agent with another key"
