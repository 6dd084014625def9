the replacement of the backup password puts new backups only into repositories with the shown password:
  - |-
    The hosts will copy their backups into repositories with the new password.
    All data will be uploaded again to new repositories at s3:s3.invalid/backups.
    Save the new backup password outside the cluster, and keep the present password too. After the loss of all hosts, no new backup can be read without the new password:
    The backups of shop.db on host2 now have the new password.
    Backing up db
    Backed up db to host2 and s3:s3.invalid/backups/password-2 at TIME: 4 kB, with a pause of PAUSE.
    The backup password is replaced.
    The earlier backups at s3:s3.invalid/backups keep the earlier password, so keep that password too. To delete those backups now, use "docker rollcall backup rm".
the replacement of the backup password shows no password if it refuses:
  - - 'the cluster has no backup password yet. Add a label such as "rollcall.backup: 1h" to the service, and run "docker rollcall compose up -d".'
    - cannot ask for confirmation without a terminal. To confirm, add --yes, and save the output.
    - --all cannot be combined with --replace. See "docker rollcall --help"
    - --yes applies only to --replace. See "docker rollcall --help"
    - backup password takes no arguments. See "docker rollcall --help"
    - host2 needs 20 kB for a copy of the repository shop.db, and can spare 0 kB. Nothing was changed. Free some space, or delete backups with "docker rollcall backup rm".
    - the password cannot be replaced before the upgrade of host3. Run "docker rollcall host upgrade".
