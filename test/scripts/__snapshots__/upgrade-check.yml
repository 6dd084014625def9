the upgrade's check names the steps:
  - - "this release requires a cluster of 0.9.0 or later at data format level 9, but host1 runs Rollcall 0.5.0, host2 runs Rollcall 0.5.0, host3 runs Rollcall 0.4.0, the cluster is at data format level 4. Take these steps first (docs/guides/upgrade.md):"
    - '  1. Check out release 0.9.0 with "git checkout 62e6ff09", and build its plugin.'
    - "  2. Upgrade all hosts, and all machines that deploy, to 0.9.0."
    - '  3. Start or remove any failed host, and run "registry operator levels -raise".'
    - '  4. Run "docker rollcall protect", return to this release, and run this command again'
