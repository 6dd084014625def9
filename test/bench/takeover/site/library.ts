/**
 * A photo library. `PUT /ID` stores a file, and then its row. `DELETE /ID` deletes the row, and then the file.
 * A photo with an odd ID is written in place, and any other photo under a temporary name.
 *
 *   node library.ts LAYOUT
 */
import { createHash } from 'node:crypto'
import { appendFileSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { dirname } from 'node:path'
import { type Layout, photoPath } from './photo-paths.ts'
import { Connection } from './postgres.ts'

const layout = process.argv[2] as Layout
const database = new Connection()

async function store(id: number, chunks: AsyncIterable<Buffer>): Promise<boolean> {
  const path = photoPath('/photos', layout, id)
  const firstPath = id % 2 === 1 ? path : `${path}.part`
  const checksum = createHash('md5')
  let size = 0
  mkdirSync(dirname(path), { recursive: true })
  for await (const chunk of chunks) {
    appendFileSync(firstPath, chunk)
    checksum.update(chunk)
    size += chunk.length
  }
  if (firstPath !== path) renameSync(firstPath, path)
  return database.run(`INSERT INTO photos VALUES (${id}, ${size}, ${Date.now()}, '${checksum.digest('hex')}')`)
}

async function remove(id: number): Promise<boolean> {
  const isCommitted = await database.run(`DELETE FROM photos WHERE id = ${id}`)
  if (isCommitted) rmSync(photoPath('/photos', layout, id), { force: true })
  return isCommitted
}

createServer(async (request, response) => {
  const id = Number(request.url?.slice(1))
  const work = request.method === 'PUT' ? store(id, request) : remove(id)
  response.writeHead((await work.catch(console.error)) ? 200 : 500).end()
}).listen(8000)
