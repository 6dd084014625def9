/**
 * Makes the web page of a demo host reachable for browsers on this machine, whose network has no way to the hosts' network:
 *
 *   node scripts/demo/page-port.ts NAMESPACE HOST:PORT      prints the address, and goes on in the background
 *
 * The listening socket is opened here, on loopback, and given to a process within the hosts' network, which connects from there.
 */
import { spawn } from 'node:child_process'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { pipeline } from 'node:stream'
import { fileURLToPath } from 'node:url'

/** That of the agents, or one of the next where it is taken. */
const ports = Array.from({ length: 20 }, (_, at) => 8500 + at)

const [namespace = '', target = ''] = process.argv.slice(2)

function forward(server: Server): void {
  const [, host = '', port = ''] = /^(.+):(\d+)$/.exec(target) ?? []
  server.on('connection', (socket: Socket) => {
    const there = connect(Number(port), host)
    pipeline(socket, there, () => {})
    pipeline(there, socket, () => {})
  })
}

async function open(): Promise<Server> {
  for (const port of ports) {
    const server = createServer()
    const isOpen = await new Promise<boolean>((resolve) => {
      server.once('error', () => resolve(false))
      server.listen(port, '127.0.0.1', () => resolve(true))
    })
    if (isOpen) return server
  }
  throw new Error(`no port from ${ports[0]} to ${ports.at(-1)} is free on 127.0.0.1`)
}

if (process.send !== undefined) {
  process.once('message', (_message, server) => {
    forward(server as Server)
    process.disconnect?.()
  })
} else {
  const server = await open()
  const address = server.address()
  const words = [`--net=/run/netns/${namespace}`, process.execPath, fileURLToPath(import.meta.url), namespace, target]
  const inside = spawn('nsenter', words, { detached: true, stdio: ['ignore', 'ignore', 'ignore', 'ipc'] })
  inside.send('server', server)
  inside.once('disconnect', () => {
    console.log(`127.0.0.1:${typeof address === 'object' ? address?.port : ''}`)
    process.exit()
  })
  inside.once('exit', (code) => {
    console.error(`page-port.ts: the process in ${namespace} exited with status ${code}`)
    process.exit(1)
  })
}
