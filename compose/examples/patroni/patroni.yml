# Configures one of several PostgreSQL servers, which use Rollcall to elect a primary. compose.yml sets this server's name, address and passwords
# through environment variables, which Patroni accepts for every setting.
scope: pg

consul:
  host: 172.17.0.1:8500
  # Clients find primary.pg.service.consul and replica.pg.service.consul.
  register_service: true

restapi:
  listen: 0.0.0.0:8008

bootstrap:
  dcs:
    # A replica takes over when the primary has been unreachable for this many seconds.
    ttl: 30
    loop_wait: 5
    retry_timeout: 10
    # A commit waits for a replica, and only that replica can take over, so no acknowledged write is lost.
    # Writes block while no replica is reachable. Run three servers, so that one may fail.
    synchronous_mode: true
    synchronous_mode_strict: true
    # While Rollcall has no quorum, a primary that reaches all other servers stays the primary.
    failsafe_mode: true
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
    # Clients must connect over TCP. Inside the container, use psql -h 127.0.0.1.
    unix_socket_directories: ""
