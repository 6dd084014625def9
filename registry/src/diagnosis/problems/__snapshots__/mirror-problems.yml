replaced data is critical at once, and names the commands that accept and undo the change:
  - - "The data of blog on host3 was replaced. host3 reports: the volume blog_data is another directory. The mirror is no longer updated, and no host would take over. To accept the new data, run docker rollcall protect --accept-data blog. To undo the change, put the directory back or mount its disk, and restart the services. Alternatively, run docker rollcall restore blog --at TIME with a time before the change. $ registry projects blog"
failing rounds are a warning after three minutes:
  - - "The mirror of blog on host2 is not being updated. host3 reports: the disk of host2 is full. A takeover would lose the writes since the last round or backup. host3$ docker logs --tail 20 rollcall-recovery"
failing rounds explain a missing standby, even if the owner has just written the key:
  - - "blog has no standby. The data on host2 is too old. The mirror is not being updated: the disk of host2 is full. If host3 fails, no other host starts the services with data. $ docker rollcall protect blog"
a mirror has a warning after a repair:
  - - "A comparison has found and repaired a difference in the mirror of blog on host2. host3 reports: 1 file of the volume blog_data differed. If this happens again, check the disks of both hosts. This warning ends after a day. host2$ docker logs --tail 20 rollcall-recovery"
a handover that has lost writes is critical at once, and names the files and their place:
  - - "The handover of blog from host2 to host3 has lost writes. host2 reports: the old data in /srv/rows.rollcall-moved differs at /table (changed). Rescue the writes from that data. Then delete the old data with docker rollcall prune blog, which ends this problem. host2$ docker logs --tail 20 rollcall-recovery"
the alert after a takeover from a mirror mentions no kept data if the former host has been replaced under its name:
  - The writes of up to 28 seconds were lost. This warning ends five minutes after the takeover.
