a project that began as a clone while it is isolated refuses each command that would create a container:
  - up: preview is an isolated clone of shop, and a new container would end its isolation. To use the clone as an ordinary project, run "docker rollcall clone --end-isolation preview" first.
    move: preview is an isolated clone of shop, and stays on host1. To delete the clone, run "docker rollcall compose -p preview down -v".
    restore: preview is an isolated clone of shop, and has no backups. To refresh its data, run "docker rollcall clone --replace shop preview".
    rollback: project preview has no revision. The next successful "docker rollcall compose up" stores a revision, and "down" removes all revisions.
a project that began as a clone while it is isolated gets new data from --replace, after a question, and keeps its old data until down -v:
  - |-
    Backing up db and web of shop on host1
    Replacing the data of preview on host1 with the data of shop:
      - Fill the volume preview_rows and the path /var/lib/rollcall-projects/preview/files/uploads from the backup of TIME (N old, N).
      - Stop preview-db-1 and preview-web-1.
      - Keep the present content of the volume preview_rows and the path /var/lib/rollcall-projects/preview/files/uploads on host1 under another name.
      - Start the containers again, with their present images and settings.
    Downloading the backup of db from host2
    Downloading the backup of web from host2
    Stopping preview-web-1 on host1
    Stopping preview-db-1 on host1
    When you no longer need the previous data on host1, run "docker rollcall prune preview".
    Starting preview-db-1 on host1
    Starting preview-web-1 on host1
    preview has the data of shop from TIME.
a project that began as a clone while it is isolated gets new data only for the named services, and only from its own source:
  - preview is a clone of shop, not of blog. Run "docker rollcall clone --replace shop preview".
a project that began as a clone while it is isolated keeps its data after down, and gets containers again from --replace:
  - |-
    Removing preview-db-1 on host1
    Removing preview-web-1 on host1
    The clone preview keeps its data. To delete the data, add -v.
a project that began as a clone with a file that names production's volume, while production is down refuses down -v through the context:
  - 'proxy: the volume rows belongs to shop, and the command may be meant for its clone preview. Run the command with "docker rollcall compose" instead.'
a project that began as a clone after the end of its isolation keeps its data in up, gets the checkout's settings, and loses the isolated network:
  - |-
    The next "up" connects preview to the internet, and to the other projects. Its services have the data of real customers, which can include real keys of shop. They can send mail, charge cards and change other systems.
    Replace those keys in the settings, and remove such data first.
    cannot ask for confirmation without a terminal. To confirm, add --yes.
a project that began as a clone after the end of its isolation refuses each mount of production's data, also through the context:
  - rows:/rows:
      - "db of preview would mount data of shop: the volume shop_rows. To use the clone's copy, declare the volume without \"name\", \"external\" and \"driver_opts\"."
    rows:/rows:ro:
      - "db of preview would mount data of shop: the volume shop_rows. To use the clone's copy, declare the volume without \"name\", \"external\" and \"driver_opts\"."
    other:/films:
      - "db of preview would mount data of shop: the volume preview_other. To use the clone's copy, declare the volume without \"name\", \"external\" and \"driver_opts\"."
    bound:/mail:
      - "db of preview would mount data of shop: the volume preview_bound. To use the clone's copy, declare the volume without \"name\", \"external\" and \"driver_opts\"."
    /srv/mail:/mail:
      - "db of preview would mount data of shop: the path /srv/mail. To use the clone's copy, mount ./host-paths/srv/mail instead."
    /srv/mail/inbox:/mail:ro:
      - "db of preview would mount data of shop: the path /srv/mail/inbox. To use the clone's copy, mount ./host-paths/srv/mail/inbox instead."
    /var/lib/rollcall-projects/shop/files:/files:
      - "db of preview would mount data of shop: the path /var/lib/rollcall-projects/shop/files. Remove the mount."
    /var/lib/docker/volumes/shop_rows/_data:/rows:
      - "db of preview would mount data of shop: the path /var/lib/docker/volumes/shop_rows/_data. Remove the mount."
