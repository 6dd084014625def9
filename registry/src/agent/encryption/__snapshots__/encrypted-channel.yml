an encrypted channel keeps an agent without the key out, and both are told at once:
  - sender:
      - "[warn] lan: the remote agent rejected a message: Remote state is encrypted and encryption is not configured; start this agent with -encrypt and the cluster's gossip encryption key from=somewhere:1"
    receiver:
      - "[warn] lan: dropped an incoming message: Encryption is configured but remote state is not encrypted: received an unencrypted packet, and encrypt_verify_incoming is on from=somewhere:1"
an encrypted channel keeps an encrypted agent at one without out, and both are told at once:
  - sender:
      - "[warn] lan: the remote agent rejected a message: Encryption is configured but remote state is not encrypted: the remote agent has no gossip encryption key; start it with -encrypt and this agent's key, or start this agent without a key from=somewhere:1"
    receiver:
      - "[warn] lan: dropped an incoming message: Remote state is encrypted and encryption is not configured; if this agent belongs to that cluster, start it with -encrypt and the cluster's gossip encryption key from=somewhere:1"
an encrypted channel keeps an agent with another key out, and both are told at once:
  - sender:
      - "[warn] lan: the remote agent rejected a message: No installed keys could decrypt the message; the remote agent uses different keys, so compare the output of \"keyring -list\" on that agent with this agent's -encrypt value and its keyring file, if it has one from=somewhere:1"
    receiver:
      - "[warn] lan: dropped an incoming message: No installed keys could decrypt the message; the sender belongs to another cluster or uses a different key from=somewhere:1"
an encrypted channel keeps an agent that has the key and does not seal out, and both are told at once:
  - sender:
      - "[warn] lan: the remote agent rejected a message: the remote agent accepts only encrypted messages, but encrypt_verify_outgoing is off on this agent from=somewhere:1"
    receiver:
      - "[warn] lan: dropped an incoming message: Encryption is configured but remote state is not encrypted: received an unencrypted packet, and encrypt_verify_incoming is on from=somewhere:1"
an encrypted channel accepts a notice only for a frame that was sent recently, and answers none:
  - the remote agent rejected the message for an unknown reason; it may run a newer version
an encrypted channel does not wait for an answer that it cannot decrypt, when the other agent uses another key already:
  - "10.0.0.2: cannot read the response: No installed keys could decrypt the message; the sender belongs to another cluster or uses a different key"
