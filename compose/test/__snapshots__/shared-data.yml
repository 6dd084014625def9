network mounts without a mark cause a warning without failover:
  - |-
    Warning: player writes to the path /mnt/media, which is on a network mount on host1. No backup has that data. If every host has the data, add:
      x-rollcall:
        data:
          /mnt/media: shared
network mounts without a mark cause a warning for a volume of a network type:
  - |-
    Warning: cinema writes to the volume shop_films, which is not on the disk of host1. No backup has that data. If every host has the data, add:
      x-rollcall:
        data:
          films: shared
network mounts without a mark are refused before any change when failover begins:
  - |-
    player cannot fail over, because it writes to the path /mnt/media, which is on a network mount on host1. If every host has the data, add:
      x-rollcall:
        data:
          /mnt/media: shared
network mounts without a mark are refused as a volume, also if it is only read:
  - |-
    cinema cannot fail over, because the volume shop_films belongs to another system. If every host has the data, add:
      x-rollcall:
        data:
          films: shared
network mounts without a mark are found inside a mounted directory:
  - |-
    app cannot fail over, because it writes to the path /srv/app, which contains the network mount /srv/app/photos on host1. Mount that share outside of /srv/app on every host, such as at /mnt/photos. Then add that path to the volumes of app, and add:
      x-rollcall:
        data:
          /mnt/photos: shared
network mounts that are marked as shared are refused if the path is local:
  - x-rollcall.data marks /mnt/media as shared, but /mnt/media is not on a network mount on host1. No backup would have its data, and other hosts would lack the data. Mount the share on host1, or remove the setting.
network mounts that are marked as shared are refused if the existing volume is local, whatever the Compose file says:
  - x-rollcall.data marks films as shared, but the volume shop_films is local to host1; expected a volume of a network type or of another driver. No backup would have its data, and other hosts would lack the data. Remove the setting.
network mounts that are marked as shared cause a warning if the standby has another share, or if the spare host has none:
  - - "Warning: /mnt/media is nas.invalid:/media on host1, but other.invalid:/media on host2. Unless both are the same share, player finds other files after a takeover."
    - "Warning: host3 has no network mount at /mnt/media, and cannot take player over until you mount nas.invalid:/media there."
network mounts that are marked as shared follow a drained service, but only to a host that has the share:
  - project shop shares /mnt/media, but host2 has no network mount there. Mount the share on host2, and run the command again.
