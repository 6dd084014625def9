#!/bin/sh
# Creates an SQLite database with the articles of fill-postgres.sh.
#
#   fill-sqlite.sh ROWS
set -eu
node --eval 'new (require("node:sqlite").DatabaseSync)("/tmp/shop.db").exec(fs.readFileSync(0, "utf8"))' <<END
PRAGMA journal_mode = off;
PRAGMA synchronous = off;
CREATE TABLE uploads (name integer PRIMARY KEY);
CREATE TABLE articles (id integer PRIMARY KEY, views integer, body text);
WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < $1)
  INSERT INTO articles SELECT id, 0, hex(randomblob(976)) FROM ids;
PRAGMA journal_mode = wal;
END
