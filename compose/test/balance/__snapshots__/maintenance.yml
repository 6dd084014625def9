maintenance of a cluster with several projects host reboot names the projects, hands each over twice, and ends on the original hosts:
  - |-
    Plan:
      1. Hand blog over, reboot host1, and hand blog back
      2. Hand wiki over, reboot host2, and hand wiki back
      3. Hand shop over, reboot host3, and hand shop back

    Each handover stops the project's services for a moment, and loses no data.

    [1/3] Hand blog over, reboot host1, and hand blog back
    blog: db runs on host2. No data was lost.
    blog: db runs on host1. No data was lost.
    [2/3] Hand wiki over, reboot host2, and hand wiki back
    wiki: db runs on host3. No data was lost.
    wiki: db runs on host2. No data was lost.
    [3/3] Hand shop over, reboot host3, and hand shop back
    shop: db runs on host1. No data was lost.
    shop: db runs on host3. No data was lost.
    Rebooted host1, host2, host3.
