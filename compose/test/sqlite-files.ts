/** Real SQLite databases for tests. */
import fs from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'

export type JournalMode = 'wal' | 'delete'

/** Creates the database with a table `orders`, unless the database exists. */
export function openDatabase(path: string, journalMode: JournalMode = 'delete'): DatabaseSync {
  fs.mkdirSync(dirname(path), { recursive: true })
  const database = new DatabaseSync(path)
  database.exec(`PRAGMA synchronous = off; PRAGMA journal_mode = ${journalMode}`)
  database.exec('CREATE TABLE IF NOT EXISTS orders (item TEXT)')
  return database
}

export function addOrder(path: string, item: string): void {
  using database = openDatabase(path)
  database.prepare('INSERT INTO orders VALUES (?)').run(item)
}

/** Opens a copy of the database and of its logs, because SQLite would change these files. */
export function readOrders(path: string): string[] {
  using directory = fs.mkdtempDisposableSync('/dev/shm/orders-')
  for (const suffix of ['', '-wal', '-journal'])
    if (fs.existsSync(path + suffix)) fs.copyFileSync(path + suffix, `${directory.path}/copy${suffix}`)
  using database = new DatabaseSync(`${directory.path}/copy`)
  const verdict = database.prepare('PRAGMA integrity_check').get()?.integrity_check
  if (verdict !== 'ok') throw new Error(`${path} is damaged: ${verdict}`)
  return database
    .prepare('SELECT item FROM orders')
    .all()
    .map(({ item }) => `${item}`)
}
