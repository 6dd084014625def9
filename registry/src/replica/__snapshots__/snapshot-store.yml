snapshots are refused with file and offset when any byte of them is wrong or missing:
  - - "FILE: chunk N before offset N fails its checksum"
    - "FILE: expected a snapshot at offset N"
    - "FILE: its header at offset N fails its checksum"
    - "FILE: its header before offset N fails its checksum"
    - "FILE: its trailer before offset N fails its checksum"
    - "FILE: truncated at offset N, inside chunk N"
    - "FILE: truncated at offset N, inside its header"
    - "FILE: truncated at offset N, inside its trailer"
