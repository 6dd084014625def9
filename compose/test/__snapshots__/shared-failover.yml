a unit with shared data has an armed standby only while that host has the share, and keeps its mirror current:
  - "host2 cannot prepare the service: the shared path /mnt/media is not on a network mount. Mount the share on host2"
a unit with shared data has no armed standby while a local volume has the name of the shared volume:
  - 'host2 cannot prepare the service: the shared volume shop_films has another driver or other options here. Run "docker volume rm shop_films" on host2'
