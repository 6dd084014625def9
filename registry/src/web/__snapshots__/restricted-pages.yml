pages for a token that may see a part have the services of its rules only:
  - Nothing is called “billing”
  - “reader” may not read the service billing
pages for a token that may see a part answer DNS questions about what it may read:
  - web.service.consul leads to 1 instance
  - “reader” may not read the service billing
  - “reader” may not read the service billing
  - “reader” may not read all services
  - “reader” may not read all hosts
  - “reader” may not read the host golden
pages for a token that may see a part do not take servers that it may not see for lost ones:
  - One server decides alone
  - You may see no service here
  - You may see no service here
pages for a token that may see a part delete a folder only as a whole, and name the key that is in the way:
  - “reader” may not change the key apps/root
pages for a token that may see a part say what failed when the token of something on them is gone, not that of the reader:
  - - That did not work
    - ACL not found
    - The log of this agent says more. Reload the page to try again.
