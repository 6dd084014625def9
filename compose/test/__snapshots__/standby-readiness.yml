the checks of a standby disarm it while a read-only path of the host is missing:
  - "host2 cannot prepare the service: the read-only path /etc/certificates is missing. Put it back on host2"
the checks of a standby disarm it if a path has lost its content, until `protect` finds that path empty on the owner too:
  - 'host2 cannot prepare the service: the read-only path /etc/certificates has become empty. Put it back on host2. If it is empty on purpose, run "docker rollcall protect shop"'
the checks of a standby notice that deployed files of a service with labels are gone, and `protect` copies them again:
  - 'host2 cannot prepare the service: the read-only path /var/lib/rollcall-projects/shop/files/config has become empty. Run "docker rollcall protect shop" to copy the files again'
the checks of a standby notice that an image is gone, without its placeholders:
  - 'host2 cannot prepare the service: the image of shop-db-1 is gone. Run "docker rollcall protect shop"'
the checks of a standby disarm it while another container has a published port:
  - "host2 cannot prepare the service: the container intruder has taken port 8466/tcp. Stop that container, or publish another port"
the checks of a standby disarm it while a process of the host listens on a published port:
  - 'host2 cannot prepare the service: a process of the host has taken port 8466/tcp. Stop that process, which "ss -ltnp" shows, or publish another port'
