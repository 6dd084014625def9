the keys of a pool are installed where that is possible, and the other members are reported:
  - - 2/3 nodes reported failure
    - 'n2: no answer from 10.0.0.2:8301 within 5000 ms to "keys"'
    - "n3: could not write the keyring: ENOSPC: no space left on device, write"
the keys of a pool cannot be listed for a member that is silent, gone, or not encrypted:
  - - 1/3 nodes reported success
    - 'n2: no answer from 10.0.0.2:8301 within 5000 ms to "keys"'
    - "n3: 10.0.0.3:8301: Encryption is configured but remote state is not encrypted: the remote agent has no gossip encryption key; start it with -encrypt and this agent's key, or start this agent without a key"
the keys of a pool are not requested from failed members, and a change warns that these may be cut off:
  - - "[warn] lan: failed members will not install the key, and may be unable to rejoin: n2"
the keys of a pool are changed only with the newest token, once, and before it expires:
  - 'Refused: another key change has started, or this change timed out; check the keys with "keyring -list"'
the keys of several datacenters are not used when a datacenter cannot be asked, and installed in the others all the same:
  - - all servers in the datacenter have failed; use "force-leave" to remove the servers that will not return
