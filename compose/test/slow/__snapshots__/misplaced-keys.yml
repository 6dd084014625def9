misplaced settings, with Compose 2 are named with their file and a remedy:
  - - x-rollcall.rolling in compose.yaml has no effect. Put the settings below x-rollcall, at the top level of the main Compose file.
    - services.db.x-rollcall in compose.yaml has no effect. Add rollcall.backup to the labels of the service. Only the settings of the whole project belong below x-rollcall, at the top level of the main Compose file.
    - x-rollcall.failover in parts/cache.yaml has no effect, because Compose drops the key from a file that is included or extended. Move the key to the main Compose file.
misplaced settings, with Compose newest are named with their file and a remedy:
  - - x-rollcall.rolling in compose.yaml has no effect. Put the settings below x-rollcall, at the top level of the main Compose file.
    - services.db.x-rollcall in compose.yaml has no effect. Add rollcall.backup to the labels of the service. Only the settings of the whole project belong below x-rollcall, at the top level of the main Compose file.
    - x-rollcall.failover in parts/cache.yaml has no effect, because Compose drops the key from a file that is included or extended. Move the key to the main Compose file.
