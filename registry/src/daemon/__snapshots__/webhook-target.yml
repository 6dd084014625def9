the files of a receiver are refused with a reason that has nothing of what is in them:
  - "notify.url_file: cannot be read: ENOENT: no such file or directory, open '/url'"
  - "notify.url_file: expected one URL with http:// or https:// in /url, received something else"
  - "notify.url_file: expected one URL with http:// or https:// in /url, received 0 lines"
  - "notify.url_file: expected one URL with http:// or https:// in /url, received 2 lines"
  - "notify.url_file: expected one URL with http:// or https:// in /url, received one with spaces in it"
  - "notify.url_file: /url is no text in UTF-8 or UTF-16"
  - 'notify.headers_file: expected lines such as "Authorization: Bearer …" in /headers, and line 2 is none'
