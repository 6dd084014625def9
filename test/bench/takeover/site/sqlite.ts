/**
 * SQLite with a write-ahead log, which is flushed at each commit. As a program, runs the statement on its standard input, and prints the
 * first column of each row.
 */
import { DatabaseSync } from 'node:sqlite'
import { text } from 'node:stream/consumers'

const database = new DatabaseSync('/tmp/shop.db', { timeout: 10_000 })
database.exec('PRAGMA synchronous = full')

export class Connection {
  readonly isOpen = true

  async run(statements: string): Promise<boolean> {
    database.exec(`BEGIN; ${statements}; COMMIT`)
    return true
  }
}

if (import.meta.main)
  for (const row of database.prepare(await text(process.stdin)).iterate()) console.log(`${Object.values(row)[0]}`)
