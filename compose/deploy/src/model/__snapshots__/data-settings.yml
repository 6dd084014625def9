x-rollcall.data refuses a key that names no mount:
  - - 'x-rollcall.data names "uplods", which no service mounts. Did you mean uploads? Use the name of a volume or the source of a bind mount: ./cache, uploads.'
    - 'x-rollcall.data names "Cache", which no service mounts. Did you mean ./cache? Use the name of a volume or the source of a bind mount: ./cache, uploads.'
    - 'x-rollcall.data names "photos", which no service mounts. Use the name of a volume or the source of a bind mount: ./cache, uploads.'
    - 'x-rollcall.data names "/var/uploads/", which is a path in a container. Use the source of the mount: uploads.'
    - x-rollcall.data names "/scratch", which is the path of an anonymous volume. Give the volume a name, and use that name.
    - 'x-rollcall.data names "web", which is a service. Use the source of a mount: uploads or ./cache.'
    - x-rollcall.data names "./cache/small", which is only a part of the mount ./cache. A mode applies to a whole mount, so mount the directories separately.
    - x-rollcall.data names "token", which is a secret or config, and has no mode. Remove the line.
    - x-rollcall.data names "token.txt", which is a secret or config, and has no mode. Remove the line.
    - x-rollcall.data names "uploads", but no service mounts a volume or a directory with data. Remove the line.
x-rollcall.data refuses other values and shapes:
  - - x-rollcall.data gives "uploads" the mode "disposible"; expected disposable.
    - x-rollcall.data gives "uploads" the mode "cache"; expected write-once, disposable or shared. Ordinary data needs no line.
    - x-rollcall.data gives "uploads" the mode null; expected write-once, disposable or shared. Ordinary data needs no line.
    - x-rollcall.data gives "uploads" the mode true; expected write-once, disposable or shared. Ordinary data needs no line.
    - x-rollcall.data gives "uploads" the mode ["shared"]; expected write-once, disposable or shared. Ordinary data needs no line.
    - 'x-rollcall.data has "uploads: write-once" and "shop_uploads: disposable", which name the same mount. Remove one of the lines.'
    - |-
      x-rollcall.data is ["uploads"]; expected a mapping, such as:
        x-rollcall:
          data:
            uploads: write-once
    - |-
      x-rollcall.data is "uploads"; expected a mapping, such as:
        x-rollcall:
          data:
            uploads: write-once
x-rollcall.data refuses a mode that does not fit the mount:
  - - 'x-rollcall.data cannot have "uploads: shared", because uploads is a local volume, which only one host has. Give the volume the driver_opts of an NFS or SMB share, or remove the line.'
    - "x-rollcall.data cannot have \"nas: write-once\", because nas is not on the host's disk, so Rollcall never copies it. Use shared, or remove the line."
    - "x-rollcall.data cannot have \"cloud: disposable\", because cloud is not on the host's disk, so Rollcall never copies it. Use shared, or remove the line."
    - 'x-rollcall.data cannot have "disk: shared", because disk is a device of the host, which Rollcall never copies. Remove the line.'
    - 'x-rollcall.data cannot have "/var/run/docker.sock: shared", because /var/run/docker.sock is a system path, which Rollcall never copies. Remove the line, or mount a directory of its own.'
    - 'x-rollcall.data cannot have "/var/log: disposable", because /var/log is a system path, which Rollcall never copies. Remove the line, or mount a directory of its own.'
    - 'x-rollcall.data cannot have "./conf: write-once", because no container writes to ./conf, so "up" copies it from this machine to the hosts. Remove the line.'
x-rollcall.data refuses overlapping mounts with different modes:
  - - './data/my $cache (no mode) is inside ./data (write-once), but mounts that overlap need the same mode in x-rollcall.data. Move ./data/my $cache out of ./data, or remove the line "./data: write-once".'
    - "./data/my $cache (no mode) is inside ./data (disposable), but mounts that overlap need the same mode in x-rollcall.data. Move ./data/my $cache out of ./data, or add \"'./data/my $$cache': disposable\" if that is true of all its files."
    - './data/my $cache (disposable) is inside ./data (no mode), but mounts that overlap need the same mode in x-rollcall.data. Move ./data/my $cache out of ./data, or add "./data: disposable" if that is true of all its files.'
    - ./data/my $cache (disposable) is inside ./data (write-once), but mounts that overlap need the same mode in x-rollcall.data. Move ./data/my $cache out of ./data, or give both the same mode.
    - './data/db (no mode) is inside ./data (write-once), but mounts that overlap need the same mode in x-rollcall.data. Move ./data/db out of ./data, or remove the line "./data: write-once".'
    - '/srv/bound/inner (no mode) is inside bound (disposable), but mounts that overlap need the same mode in x-rollcall.data. Move /srv/bound/inner out of bound, or add "/srv/bound/inner: disposable" if that is true of all its files.'
x-rollcall.data refuses a disposable directory that contains a secret:
  - - 'x-rollcall.data cannot have "./run: disposable", because another host would lack the secret or config ./run/token. Keep secrets and configs outside of ./run.'
x-rollcall.data with a database allows only disposable:
  - - "x-rollcall.data cannot have \"/mnt/db: shared\", because web keeps the data of Redis or Valkey there. Shared data is not fenced, so two hosts could write to the database at once and corrupt it. Keep the data on the host's disk, and remove the line."
    - 'x-rollcall.data cannot have "/mnt/db: write-once", because web keeps the data of Redis or Valkey there. A database edits its files, so the copies would be corrupt. Remove the line.'
