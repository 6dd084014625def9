# One of several PostgreSQL servers that agree by the registry on which of them is the primary. compose.yml says who and where this one is,
# and the passwords; Patroni takes each setting from the environment, too.
scope: pg

consul:
  host: 172.17.0.1:8500
  # Clients find primary.pg.service.consul and replica.pg.service.consul.
  register_service: true

restapi:
  listen: 0.0.0.0:8008

bootstrap:
  dcs:
    # Seconds of silence from the primary after which a replica takes over.
    ttl: 30
    loop_wait: 5
    retry_timeout: 10
    postgresql:
      use_pg_rewind: true
  initdb: [encoding: UTF8, data-checksums]
  pg_hba:
    - host replication replicator all scram-sha-256
    - host all all all scram-sha-256

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/pg
  bin_dir: /usr/lib/postgresql/15/bin
  authentication:
    superuser: { username: postgres }
    replication: { username: replicator }
  parameters:
    password_encryption: scram-sha-256
    # Clients come by the network only: psql -h 127.0.0.1, also inside of the container.
    unix_socket_directories: ""
