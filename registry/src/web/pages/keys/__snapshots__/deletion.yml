"keys that somebody deletes are listed first, and nothing else goes: a folder is not what begins like it":
  - - Keys
    - Delete test/ and its 2 keys?
    - The data will be permanently deleted from the whole cluster.
    - test/a
    - test/b/c
    - Delete these 2 keys Cancel
  - - ✓ 2 keys were deleted.
    - 1 directory and 2 keys
    - The key/value store holds settings and locks that applications share. It is available on every agent.
    - New key
keys that somebody deletes stay and are named when they were changed or created since:
  - - Keys
    - 2 keys were not deleted
    - They were changed or created after the list was loaded. 2 other keys were deleted.
    - a/2
    - a/4
    - Review the remaining keys
keys that somebody deletes stay and are named when they change while others are deleted:
  - - Keys
    - 1 key was not deleted
    - It was changed or created after the list was loaded. 699 other keys were deleted.
    - a/600
    - Review the remaining keys
keys that somebody deletes are named with those who hold their locks:
  - - Keys
    - Delete jobs/ and its 2 keys?
    - The data will be permanently deleted from the whole cluster.
    - "!"
    - jobs/backup is locked by golden
    - The application on that host will lose the lock without warning.
    - jobs/1
    - jobs/backup
    - Delete these 2 keys Cancel
keys that somebody deletes are still there without a leader, and the page says so:
  - - Keys
    - Delete a?
    - "The cluster has no leader. Nothing was deleted. These keys remain:"
    - Delete this key Cancel
