// Counts visits in Redis, which it reaches by its service name.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'

async function countVisit() {
  const redis = connect(6379, 'redis')
  try {
    redis.write('INCR visits\r\n')
    const [reply] = await once(redis, 'data', { signal: AbortSignal.timeout(5000) })
    return Number(reply.toString().slice(1))
  } finally {
    redis.destroy()
  }
}

createServer(async (_request, response) => {
  try {
    response.end(`Visit number ${await countVisit()}\n`)
  } catch (error) {
    response.writeHead(503).end(`Redis is unavailable: ${error.message}\n`)
  }
}).listen(8080)
