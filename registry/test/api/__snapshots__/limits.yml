every endpoint rejects more than 1000 parameters:
  - - 400 the request has more than 1000 parameters; split it into several requests
intentions are not repeated without limit for many names:
  - 400 the 501 names match more than 100000 intentions; ask for fewer names
intentions do not grow in steps beyond an entry that can be written back:
  - 413 the service-intentions entry "db" would have 600475 bytes, and the limit is 524188; remove or shorten a part of the entry
the checks of a service are limited in one registration:
  - - 400 the registration has 1001 checks, and the limit is 1000; register fewer at once
    - 400 each of 10 checks would repeat 450018 characters of names and tags, and the limit is 4194304 in total; use fewer checks or tags
a request that multiplies its work with conditions of a filter is rejected:
  - - "500 Failed to create boolean expression evaluator: too many or too large regular expressions; use fewer or shorter ones"
    - 500 the filter takes more than 10000000 steps for one result; use fewer conditions
a request that multiplies its work with overlapping trees in a transaction is rejected:
  - 400 more than 4 get-tree operations read the keys under "a/b/c"; read each tree only once
