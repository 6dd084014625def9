// Adds a row to an SQLite database in WAL mode every few milliseconds, and prints the number of each committed row.
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as pause } from 'node:timers/promises'

const database = new DatabaseSync('/data/rows.db', { timeout: 10_000 })
database.exec('pragma journal_mode = wal; pragma synchronous = full; create table if not exists rows (n integer primary key, pad)')
if (process.argv[2] === 'check') {
  const { integrity_check: result } = database.prepare('pragma integrity_check').get()
  if (result !== 'ok') throw new Error(result)
  console.log(Object.values(database.prepare('select count(*), max(n) from rows').get()).join(' '))
} else
  for (let n = 1; ; n++) {
    database.prepare('insert into rows values (?, randomblob(3000))').run(n)
    console.log(n)
    await pause(5)
  }
