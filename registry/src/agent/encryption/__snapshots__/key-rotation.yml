the keys of a pool are installed where that is possible, and the other members are reported:
  - - 2/3 nodes reported failure
    - 'n2: no answer from 10.0.0.2:8301 within 5000 ms to "keys"'
    - "n3: the keyring could not be written: ENOSPC: no space left on device, write"
the keys of a pool cannot be listed for a member that is silent, gone, or not encrypted:
  - - 1/3 nodes reported success
    - 'n2: no answer from 10.0.0.2:8301 within 5000 ms to "keys"'
    - "n3: 10.0.0.3:8301: Encryption is configured but remote state is not encrypted: that agent has no key; start it with -encrypt and the key of this one, or this one without"
the keys of a pool are not requested from failed members, and a change warns that these may be cut off:
  - - "[warn] lan: failed members are not asked to install the key and may be cut off when they are back: n2"
the keys of a pool are changed only with the newest token, once, and before it expires:
  - "Refused: another change of keys was begun meanwhile, or this one took too long; look with -list"
the keys of several datacenters are not used when a datacenter cannot be asked, and installed in the others all the same:
  - - all its servers have failed; have those that will not come back leave (force-leave)
