alerts during planned work are one at the beginning and one at the end, both without the pause:
  - |-
    Planned reboot of host1 and host2
    The reboot interrupts blog and shop. Other alerts wait until the reboot has ended, unless another host fails.

    Ended: Planned reboot of host1 and host2
    It lasted 5 minutes.
