the decisions of the installer counts the quorum that remains without a server:
  - - "v: host1 is the last server: with it the cluster ends, and its keys, services and tokens"
    - "vv: warning: 1 of 2 servers remains. It has the only copy of all data, and while it is down no name is found and nothing can be written"
    - "vx: only 0 of the 1 other servers answer, and 1 have to: nothing could be written any more"
    - "vvv: 2 of 3 servers remain: none of them may fail, or nothing can be written until it is back"
    - "xvv: 2 of 3 servers remain: none of them may fail, or nothing can be written until it is back"
    - "vvx: only 1 of the 2 other servers answer, and 2 have to: nothing could be written any more"
    - "vvvv: 3 of 4 servers remain: 1 may fail"
    - "vvvxx: only 2 of the 4 other servers answer, and 3 have to: nothing could be written any more"
    - "vvnn: warning: 1 of 2 servers remains. It has the only copy of all data, and while it is down no name is found and nothing can be written"
    - "nvx: it has no vote: the 2 servers decide as before"
a program of the installer ends the script and shows the error if the program crashes:
  - "scripts/test.sh: scripts/host/cluster.ts crashed, see above; this is a bug, so please report the output"
