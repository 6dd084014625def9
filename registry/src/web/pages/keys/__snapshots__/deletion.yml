"keys that somebody deletes are listed first, and nothing else goes: a folder is not what begins like it":
  - - Keys
    - Delete test/ with 2 keys?
    - Keys and values are gone then, in the whole cluster.
    - test/a
    - test/b/c
    - Delete these 2 keys Cancel
  - - ✓ 2 keys were deleted.
    - 1 folder and 2 keys
    - Settings and locks that applications share. Every agent has them.
    - New key
keys that somebody deletes stay and are named when they were changed or created since:
  - - Keys
    - 2 keys were not deleted
    - They were changed or created after you saw the list. 2 other keys were deleted.
    - a/2
    - a/4
    - See what is there
keys that somebody deletes stay and are named when they change while others are deleted:
  - - Keys
    - 1 key was not deleted
    - It was changed or created after you saw the list. 699 other keys were deleted.
    - a/600
    - See what is there
keys that somebody deletes are named with those who hold their locks:
  - - Keys
    - Delete jobs/ with 2 keys?
    - Keys and values are gone then, in the whole cluster.
    - "!"
    - jobs/backup is locked by golden
    - The program there loses the lock and is not asked.
    - jobs/1
    - jobs/backup
    - Delete these 2 keys Cancel
keys that somebody deletes are still there without a leader, and the page says so:
  - - Keys
    - Delete a?
    - "The cluster has no leader. Nothing was deleted. These are there:"
    - Delete this key Cancel
