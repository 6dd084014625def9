/**
 * Answers each request when PostgreSQL has committed the update of a random article. `/upload/NUMBER` also stores a file, and then its row.
 * Speaks the simple query protocol on one connection, without a password.
 *
 *   node web.ts ROWS
 */
import { randomBytes, randomInt } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import { connect, type Socket } from 'node:net'

const rows = Number(process.argv[2])
/** Undefined until the server has accepted the login. */
let database: Socket | undefined
const pendingResponses: ServerResponse[] = []

function message(type: string, text: string): Buffer {
  const length = Buffer.alloc(4)
  length.writeInt32BE(text.length + 4)
  return Buffer.concat([Buffer.from(type), length, Buffer.from(text)])
}

function logIn(): void {
  const socket = connect({ host: 'db', port: 5432, noDelay: true })
  let input = Buffer.alloc(0)
  socket.write(message('', '\0\x03\0\0user\0shop\0database\0postgres\0\0'))
  socket.on('data', (data: Buffer) => {
    input = Buffer.concat([input, data])
    while (input.length > 4 && input.length > input.readInt32BE(1)) {
      const type = input.toString('latin1', 0, 1)
      input = input.subarray(input.readInt32BE(1) + 1)
      // ErrorResponse and ReadyForQuery
      if (type === 'E' && pendingResponses[0]) pendingResponses[0].statusCode = 500
      if (type !== 'Z') continue
      database = socket
      pendingResponses.shift()?.end()
    }
  })
  socket.on('error', ({ message }) => console.error(message))
  socket.on('close', () => {
    database = undefined
    for (const response of pendingResponses.splice(0)) response.writeHead(503).end()
    setTimeout(logIn, 100)
  })
}

logIn()
createServer(({ url = '' }, response) => {
  if (!database) return void response.writeHead(503).end()
  const statements = [`UPDATE articles SET views = views + 1 WHERE id = ${randomInt(rows) + 1}`]
  const name = /^\/upload\/(\d+)$/.exec(url)?.[1]
  if (name) {
    writeFileSync(`/uploads/${name}`, randomBytes(4000))
    statements.push(`INSERT INTO uploads VALUES (${name})`)
  }
  pendingResponses.push(response)
  database.write(message('Q', `${statements.join(';')}\0`))
}).listen(8000)
