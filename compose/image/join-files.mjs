// Hands out to joining hosts the files that FOLDER/SHA256SUMS names, and the program `join`, which has the same list; nothing else.
// `GET /address` answers with the client's address, which tells a host whether it is behind NAT.
// With AGENT (HOST:PORT), passes connections that begin with TLS to the agent, whose HTTPS port is inside the tunnel.
// Ends after MINUTES, which begin anew with SIGHUP. scripts/installer/join/hand-out.ts starts it.
//
//   join-files.mjs FOLDER PORT MINUTES [AGENT]
import { createReadStream, readFileSync, statSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'

const [folder, port, minutes, agent] = process.argv.slice(2)
const list = readFileSync(join(folder, 'SHA256SUMS'), 'utf8')
const names = ['join', ...list.split('\n').flatMap((line) => line.split('  ')[1] ?? [])]
/** Path of a request → file. */
const files = new Map(names.map((name) => [`/${name}`, join(folder, name)]))

const server = createServer(({ method, url, socket }, response) => {
  if (method === 'GET' && url === '/address') {
    response.end(socket.remoteAddress?.replace(/^::ffff:/, ''))
    return
  }
  const file = files.get(url)
  const status = file === undefined ? 404 : method !== 'GET' && method !== 'HEAD' ? 405 : 200
  console.log(`${socket.remoteAddress} ${method} ${JSON.stringify(url)} ${status}`)
  if (status !== 200) {
    response.writeHead(status, status === 405 ? { allow: 'GET, HEAD' } : {}).end()
    return
  }
  response.writeHead(200, { 'content-type': 'application/octet-stream', 'content-length': statSync(file).size })
  if (method === 'HEAD') response.end()
  else pipeline(createReadStream(file), response, () => {})
})
server.maxConnections = 64

/** The first byte of a TLS handshake (RFC 8446, section 5.1). No HTTP request begins with this byte. */
const tlsHandshake = 22
const firstByteTimeout = 10_000
const idleTimeout = 60_000

function passToAgent(socket) {
  console.log(`${socket.remoteAddress} TLS`)
  const { hostname, port } = new URL(`tcp://${agent}`)
  const upstream = connect({ host: hostname, port: Number(port) })
  upstream.on('error', (error) => console.log(`connection to ${agent} failed: ${error.message}`))
  // The agent would otherwise take this container's private address for the client's, and serve more than the join.
  upstream.write('PROXY UNKNOWN\r\n')
  socket.setTimeout(idleTimeout)
  pipeline(socket, upstream, socket, () => upstream.destroy())
}

if (agent !== undefined) {
  const [serveHttp] = server.listeners('connection')
  server.off('connection', serveHttp).on('connection', (socket) => {
    const close = () => socket.destroy()
    socket.setTimeout(firstByteTimeout, close).on('error', close).on('end', close)
    socket.once('data', (bytes) => {
      socket.pause().off('end', close).unshift(bytes)
      if (bytes[0] === tlsHandshake) return passToAgent(socket)
      socket.setTimeout(0)
      serveHttp.call(server, socket)
      socket.resume()
    })
  })
}

server.listen(Number(port), () => console.log(`serving ${names.length} files on port ${server.address().port}`))

const end = setTimeout(() => process.exit(), Number(minutes) * 60_000)
process.on('SIGHUP', () => end.refresh())
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit())
