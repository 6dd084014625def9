#!/bin/sh
# Like the official image: creates the database on the first start, and asks only remote clients for the password.
set -eu
export PGDATA=/var/lib/postgresql/data
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  initdb --username shop --pwfile "$POSTGRES_PASSWORD_FILE" --auth trust --no-sync
  echo 'CREATE DATABASE shop' | postgres --single postgres
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp -c jit=off
