revisions are stored for a change of a container or a file, and not for an unchanged or failed up:
  - |-
    REVISION   DEPLOYED               BY CHANGES
    1          TIME   USER services: web
    2          TIME   USER web: files: site/a changed
    3          TIME   USER web: variables: READY_AFTER changed, VERSION changed
revisions let plan name what differs, without any value:
  - |-
    CONTAINER     HOST    ACTION
    shop-db-1     host1   create
    shop-web-1    host1   recreate
    shop-web-2    host2   remove
    shop-gone-1   host1   remove
    web:
      variables: NEW added, PASSWORD changed, OLD removed
      settings: restart
      files: site/ü added, site/a changed, site/b removed
revisions in a rollback restore variables and files while the replicas serve, keep the data, and run no job:
  - |-
    Rolling back project shop to revision 1 (deployed by USER at TIME).

    CONTAINER    HOST    ACTION
    shop-db-1    host1   recreate
    shop-web-1   host1   recreate
    shop-web-2   host2   recreate

    db:
      variables: READY_AFTER changed, VERSION changed
    web:
      variables: READY_AFTER changed, VERSION changed
      files: site/link added, site/sub/old added, site/a changed, site/new removed

    A rollback does not change data, and neither repeats nor undoes a migration.
    The older version of db starts with the current data.
    Each container of db stops before its replacement starts.
    These jobs do not run: migrate
    Replacing shop-db-1 on host1
    Files added on host1: site/link, site/sub
    Files changed on host1: site/a
    Files removed on host1: site/new
    Files added on host2: site/link, site/sub
    Files changed on host2: site/a
    Files removed on host2: site/new
    Replacing shop-web-1 on host1
    Replacing shop-web-2 on host2
    Rolled back to revision 1, which is now revision 3.
