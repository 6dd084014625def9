backups cover all data once with ROLLCALL_BACKUP, unless a label turns them off:
  - - "Backed up agent on host1 to host2 at TIME: N MB, with a pause of N s."
    - "Backed up agent on host2 to host1 at TIME: N MB, with a pause of N s."
    - "Backed up db to host1 at TIME: N MB, with a pause of N s."
  - |-
    SERVICE   BACKUPS    NEWEST BACKUP
    agent     every 1h   N seconds old
    cache     off        no backup
    db        every 1h   N seconds old
    worker    every 1h   N seconds old
backups explain bad arguments:
  - - 'backup: backup requires now, ls, rm, test, password or target. See "docker rollcall --help"'
    - 'backup now: backup now requires a project. See "docker rollcall --help"'
    - 'backup now blog: there is no project "blog". Recorded projects: shop. To list the projects with backups, run "docker rollcall backup ls".'
    - 'backup now shop web: project shop has no backups of a service "web". Services with backups: db. Add a label such as "rollcall.backup: 1h" to the service, and run "docker rollcall compose up -d".'
    - 'backup ls blog: there is no project "blog". Recorded projects: shop. To list the projects with backups, run "docker rollcall backup ls".'
    - 'backup ls shop web: project shop has no service "web". Its services: db'
    - 'backup target /mnt/disk: the target "/mnt/disk" is invalid; expected s3:HOST/BUCKET, such as s3:s3.amazonaws.com/my-backups, or sftp:USER@HOST:/PATH, or sftp://USER@HOST:PORT//PATH. See "docker rollcall --help"'
    - "backup target s3:s3.example.com/backups: AWS_SECRET_ACCESS_KEY is not set. The hosts need a permanent access key for the bucket."
    - 'backup target s3:https://id:key@example.com/a: the URL of a target must not contain credentials. For S3, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For SFTP, use --identity. See "docker rollcall --help"'
    - 'backup target sftp:ann@nas:/backups: an SFTP target requires --identity with the file of a private key. Create a separate key for the backups. See "docker rollcall --help"'
    - 'backup target --remove s3:s3.example.com/backups: there is no target "s3:s3.example.com/backups". Targets: none'
    - 'backup target --identity /key.pub sftp:ann@nas:/backups: /key.pub is not a private key of OpenSSH. Create a key with: ssh-keygen -t ed25519 -N "" -f backup-key'
    - 'restore shop: no backup found for project shop. To list the backups, run "docker rollcall backup ls shop".'
    - 'restore shop web: project shop has no service "web". Its services: db'
    - 'restore shop db: no backup found for db. To list the backups, run "docker rollcall backup ls shop".'
    - 'restore shop db --at yesterday: --at is "yesterday"; expected a time such as 2030-01-02T03:04:05Z or "2030-01-02 03:04", or an age such as 2h. See "docker rollcall --help"'
    - 'restore shop db --at: the option --at requires a value. See "docker rollcall --help"'
    - 'restore shop db --host host9: there is no host "host9". The hosts are host1, host2, host3.'
