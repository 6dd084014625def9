/**
 * Runs in a container: `node traffic-peer.ts NAME PEER...`. Answers on a TCP and a UDP port, and sends to each peer four times a second: over
 * one open connection, over a new connection, and from one UDP socket. It keeps a peer's last address while the name does not resolve.
 * After each round it prints a `Report` as a line of JSON.
 */
import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

export interface Report {
  /** When the round began. All hosts of a test have the same clock. */
  at: number
  peers: Record<string, PeerReport>
}

export interface PeerReport {
  /** Every address that the name has had. */
  addresses: string[]
  /** Why each of the open connections ended. */
  disconnects: string[]
  /** For each kind of traffic, when the latest request was sent that the right peer has answered. */
  answered: { name: number; open: number; new: number; udp: number }
}

const port = 7000
const roundInterval = Number(process.env.ROUND_MILLISECONDS ?? 250)
const [self, ...peers] = process.argv.slice(2)
const ignore = () => {}
const onLine = (socket: Socket, listener: (line: string) => void) =>
  createInterface(socket.on('error', ignore)).on('error', ignore).on('line', listener)

createServer((socket) => onLine(socket, (line) => socket.write(`${self} ${line}\n`))).listen(port)
const server = createSocket('udp4')
server.on('message', (message, from) => server.send(`${self} ${message}`, from.port, from.address, ignore)).bind(port)

function client(peer: string): { report: PeerReport; send: (now: number) => void } {
  const report: PeerReport = { addresses: [], disconnects: [], answered: { name: 0, open: 0, new: 0, udp: 0 } }
  const record = (kind: keyof PeerReport['answered']) => (answer: string | Buffer) => {
    const [name, sentAt] = `${answer}`.split(' ')
    if (name === peer) report.answered[kind] = Math.max(report.answered[kind], Number(sentAt))
  }
  const udp = createSocket('udp4').on('message', record('udp'))
  let address: string | undefined
  let open: Socket | undefined
  let isResolving = false

  async function resolve(now: number): Promise<void> {
    isResolving = true
    const found = await new Resolver({ timeout: 2000, tries: 1 }).resolve4(peer).catch(() => [])
    isResolving = false
    if (found.length === 0) return
    address = found[0]
    report.addresses = [...new Set([...report.addresses, ...found])]
    report.answered.name = now
  }

  function openConnection(host: string): Socket {
    const socket = connect({ host, port, noDelay: true })
    onLine(socket, record('open'))
    return socket.on('close', () => {
      if (socket.bytesRead > 0) report.disconnects.push(`${socket.errored ?? 'closed by the peer'}`)
      open = undefined
    })
  }

  function send(now: number): void {
    if (!isResolving && now - report.answered.name >= 1000) void resolve(now)
    if (address === undefined) return
    open ??= openConnection(address)
    open.write(`${now}\n`)
    onLine(connect({ host: address, port, signal: AbortSignal.timeout(3000) }).end(`${now}\n`), record('new'))
    udp.send(`${now}`, port, address, ignore)
  }
  return { report, send }
}

const clients = new Map(peers.map((peer) => [peer, client(peer)]))
setInterval(() => {
  const at = Date.now()
  for (const { send } of clients.values()) send(at)
  const reports = Object.fromEntries([...clients].map(([peer, { report }]) => [peer, report]))
  console.log(JSON.stringify({ at, peers: reports } satisfies Report))
}, roundInterval)
