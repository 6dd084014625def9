#!/bin/sh
# Starts Debian's MariaDB, and creates its database on the first start.
set -eu
options='--no-defaults --datadir=/tmp/mariadb --innodb-log-file-size=16M'
# shellcheck disable=SC2086
[ -d /tmp/mariadb ] || mariadb-install-db $options --force --skip-name-resolve --auth-root-authentication-method=normal
# shellcheck disable=SC2086
exec /usr/sbin/mariadbd $options --socket=/dev/shm/mariadb.sock --skip-networking --innodb-flush-method=O_DIRECT
