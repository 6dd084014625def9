#!/bin/sh
# Creates a MariaDB database with the articles of fill-postgres.sh.
#
#   fill-mariadb.sh ROWS
set -eu
options='--no-defaults --datadir=/tmp/mariadb'
# shellcheck disable=SC2086
mariadb-install-db $options --force --skip-name-resolve --auth-root-authentication-method=normal
# shellcheck disable=SC2086
/usr/sbin/mariadbd $options --bootstrap --skip-innodb-doublewrite <<END
CREATE DATABASE shop;
USE shop;
CREATE TABLE uploads (name bigint PRIMARY KEY);
CREATE TABLE articles (id int PRIMARY KEY, views int, body varchar(2000));
INSERT INTO articles SELECT seq, 0, hex(random_bytes(976)) FROM seq_1_to_$1;
END
