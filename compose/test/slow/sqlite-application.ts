/** Keeps an SQLite database among its uploads. Each transaction rewrites many pages, and adds an order after the order's file. */
import fs from 'node:fs'
import { type JournalMode, openDatabase } from '../sqlite-files.ts'

const [data, journalMode] = process.argv.slice(2) as [string, JournalMode]
const database = openDatabase(`${data}/state/index`, journalMode)
// A small cache makes SQLite write to the database before the end of a transaction.
database.exec(`
  PRAGMA cache_size = 20;
  PRAGMA wal_autocheckpoint = 300;
  CREATE TABLE stock (id INTEGER PRIMARY KEY, code BLOB);
  CREATE INDEX codes ON stock (code);
  WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < 10000)
  INSERT INTO stock SELECT id, randomblob(200) FROM ids`)
for (let number = 0; ; number++) {
  fs.writeFileSync(`${data}/${number}`, 'receipt')
  database.exec(`
    BEGIN;
    UPDATE stock SET code = randomblob(200) WHERE id % 50 = ${number % 50};
    INSERT INTO orders VALUES (${number});
    COMMIT`)
}
