the files of a receiver are refused with a reason that has nothing of what is in them:
  - "notify.url_file: cannot read the file: ENOENT: no such file or directory, open '/url'"
  - "notify.url_file: expected one http:// or https:// URL in /url, received other text"
  - "notify.url_file: expected one http:// or https:// URL in /url, received 0 lines"
  - "notify.url_file: expected one http:// or https:// URL in /url, received 2 lines"
  - "notify.url_file: expected one http:// or https:// URL in /url, received a URL that contains spaces"
  - "notify.url_file: /url is not UTF-8 or UTF-16 text"
  - 'notify.headers_file: line 2 of /headers is not a header such as "Authorization: Bearer …"'
