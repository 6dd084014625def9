the plan for the data of a move copies data in /etc and home directories, but neither renames them nor suggests their removal:
  - - the path /etc/ssl exists on new already, and a move never overwrites data. If the service only reads the path, mount it read-only. Otherwise rename it on new, unless that host needs it.
the plan for the data of a move says what happens to the mounts that it does not copy:
  - notes:
      - the path /srv/fonts is read-only, and is not copied. The service uses the path of new.
      - the path /mnt/photos is on a network mount (nfs4), and is not copied. new must have the same share at /mnt/photos.
      - the volume share has the type cifs, and is not copied. new gets a volume with the same options.
      - the volume cloud has the driver rclone, and is not copied. The driver provides it on new.
    conflicts:
      - the path /srv/docker.sock is a system path, and is never copied. Provide it on new first.
the plan for the data of a move refuses to overwrite data, and to start a service without its data:
  - - the path /srv is a system path, and is never copied. Keep the data in a directory of its own, or mount the path read-only if it holds no data of the service.
    - the path /srv/file exists on new already, and a move never overwrites data. If you no longer need that data, run `rm -r /srv/file` on new.
    - the path /srv/gone does not exist on old.
    - the path /srv/media includes another mount at /srv/media/nas on old, which is never copied or changed. Unmount it first.
    - the path /srv/fonts is read-only, and is never copied. Provide it on new first.
    - the path /srv/remote would be written to a network mount (fuse.sshfs) on new.
    - the path /mnt/photos is on a network mount (nfs4), and is never copied. Mount the share at /mnt/photos on new.
    - the path /srv/ann's db exists on new already, and a move never overwrites data. If you no longer need that data, run `rm -r '/srv/ann'\''s db'` on new.
    - the volume linked includes another mount at /mnt/big/linked on old, which is never copied or changed. Unmount it first.
    - the volume rows exists on new already, and a move never overwrites data. If you no longer need that data, run `docker volume rm rows` on new.
    - the volume disk has the type ext4, and is never copied. Its device belongs to old.
    - the volume cloud has the driver rclone, and is never copied. Make the volume available on new.
