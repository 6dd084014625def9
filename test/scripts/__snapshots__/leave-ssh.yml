scripts/leave.sh removes other hosts over SSH but stops at a host that refuses:
  - |
    scripts/leave.sh: the removal did not finish on user@host2 (see above), and the hosts after it were not changed. Run this script again to continue
scripts/leave.sh removes other hosts over SSH but stops while a removed host still votes, even with --yes:
  - |
    scripts/leave.sh: user@host3 and the hosts after it were not changed, because the cluster has not confirmed the removal of host2. Check "registry operator raft list-peers" on a member, and remove a remaining vote with "scripts/leave.sh NAME"
scripts/leave.sh removes other hosts over SSH but changes no host unless all are ready:
  - |
    scripts/leave.sh: no host was changed, because some hosts are not ready:
      user@down: No route to host ("ssh user@down" must work for USER on this host)
      user@host4: could not find scripts/leave.sh in FOLDER/host4's folder; if Rollcall is installed on that host, log in and run its scripts/leave.sh
scripts/leave.sh removes other hosts over SSH but not together with a host that is down:
  - |
    scripts/leave.sh: expected either hosts to reach over SSH or one host that is down, received "user@host2" and "host3"; to reach host3 over SSH, write ssh://host3
