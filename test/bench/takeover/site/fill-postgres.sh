#!/bin/sh
# Creates a database with ROWS articles, of which four fill a page. restic compresses their random digits to half the size.
# The settings apply only here. They avoid the write-ahead log, which therefore starts as small as in a new database.
#
#   fill-postgres.sh ROWS PHOTOS
set -eu
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
initdb --username shop --no-sync
echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
postgres --single -c exit_on_error=on -c wal_level=minimal -c max_wal_senders=0 -c fsync=off -c jit=off postgres <<END
CREATE EXTENSION pgcrypto
CREATE EXTENSION amcheck
CREATE TABLE uploads (name bigint PRIMARY KEY)
CREATE TABLE articles AS SELECT id, 0 AS views, encode(gen_random_bytes(976), 'hex') AS body FROM generate_series(1, $1) id
ALTER TABLE articles ADD PRIMARY KEY (id)
CREATE TABLE photos (id bigint PRIMARY KEY, size int, stored_at bigint, checksum text)
INSERT INTO photos SELECT id, 1000 + id % 3000, 0 FROM generate_series(1, $2) id
VACUUM ANALYZE articles, photos
END
