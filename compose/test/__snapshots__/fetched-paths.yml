restore --path with the real restic says what the backup has near a wrong path:
  - - |-
      the backup of web from TIME lacks /var/www/up_loads/A.jpg. In /var/www/up_loads, it has:
        2020/
        a.jpg
        odd [names] ü/
      If the path was deleted earlier, add --at with a time from "docker rollcall backup ls shop".
    - |-
      the backup of web from TIME lacks /var/www/media/*.jpg, which leads to /var/www/up_loads/2020/*.jpg. In /var/www/up_loads/2020, it has:
        b.jpg
        link
      If the path was deleted earlier, add --at with a time from "docker rollcall backup ls shop".
    - |-
      the backup of web from TIME lacks /var/www/outside, which leads to /etc/passwd.
      If the path was deleted earlier, add --at with a time from "docker rollcall backup ls shop".
    - |-
      /var/www/loop has too many symbolic links in the backup of web from TIME.
      If the path was deleted earlier, add --at with a time from "docker rollcall backup ls shop".
    - |-
      no backup has /srv. The backups have the content of these mounts:
        web: /cache
        web: /data
        web: /etc/app/settings
        web: /var/www
        web: /var/www/up_loads
