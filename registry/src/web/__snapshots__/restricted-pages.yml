pages for a token that may see a part have the services of its rules only:
  - No matches for “billing”
  - “reader” does not have permission to read the service billing
pages for a token that may see a part answer DNS questions about what it may read:
  - web.service.consul resolves to 1 instance
  - “reader” does not have permission to read the service billing
  - “reader” does not have permission to read the service billing
  - “reader” does not have permission to read all services
  - “reader” does not have permission to read all hosts
  - “reader” does not have permission to read the host golden
pages for a token that may see a part do not take servers that it may not see for lost ones:
  - The cluster has a single server
  - You do not have permission to see any services
  - You do not have permission to see any services
pages for a token that may see a part delete a folder only as a whole, and name the key that is in the way:
  - “reader” does not have permission to write the key apps/root
pages for a token that may see a part say what failed when the token of something on them is gone, not that of the reader:
  - - Something went wrong
    - ACL not found
    - See the agent log for details. Reload the page to try again.
