/**
 * Answers each request when the database has committed the update of a random article. `/upload/NUMBER` also stores a file, and then its row.
 *
 *   node web.ts ROWS postgres|mariadb|sqlite
 */
import { randomBytes, randomInt } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'

const rows = Number(process.argv[2])
const { Connection }: typeof import('./postgres.ts') = await import(`./${process.argv[3]}.ts`)
const database = new Connection()

createServer(async ({ url = '' }, response) => {
  if (!database.isOpen) return void response.writeHead(503).end()
  const statements = [`UPDATE articles SET views = views + 1 WHERE id = ${randomInt(rows) + 1}`]
  const name = /^\/upload\/(\d+)$/.exec(url)?.[1]
  if (name) {
    writeFileSync(`/uploads/${name}`, randomBytes(4000))
    statements.push(`INSERT INTO uploads VALUES (${name})`)
  }
  response.writeHead((await database.run(statements.join(';'))) ? 200 : 500).end()
}).listen(8000)
