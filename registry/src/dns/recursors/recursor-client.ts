/** The sockets for queries to recursors. `recursors.ts` decides which one is asked. */
import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { connect, isIPv6 } from 'node:net'
import type { Notice } from '../../api/notices.ts'
import { framed, takeMessage } from '../../formats/dns/connection.ts'
import type { Io } from '../../io/io.ts'
import { timerDelay } from '../../io/timer-delay.ts'
import type { DnsSettings } from '../dns-options.ts'
import { RecursorWatch, recursorLookInterval } from './recursor-watch.ts'
import { type Exchange, Recursors } from './recursors.ts'
import { ResolvFiles } from './resolv-files.ts'

/** Sends queries to recursors, each from a new socket and so from a new port (RFC 5452 §9.2). */
export class RecursorClient {
  readonly #abandon = new Set<(reason: Error) => void>()
  readonly #report: (notices: Notice[]) => void
  #watchTimer: NodeJS.Timeout | undefined

  /** @param report gets a notice while no recursor answers */
  constructor(report: (notices: Notice[]) => void = () => {}) {
    this.#report = report
  }

  /** The configured recursors; undefined when there are none. */
  recursors(settings: DnsSettings, io: Pick<Io, 'random' | 'log' | 'clock'>): Recursors | undefined {
    const { recursorAddresses, resolvFiles } = settings
    if (recursorAddresses.length + resolvFiles.length === 0) return undefined
    const files = new ResolvFiles(resolvFiles, io)
    const isConfigured = recursorAddresses.length > 0
    const servers = () => (isConfigured ? recursorAddresses : files.servers())
    const watch = new RecursorWatch({
      isConfigured,
      servers,
      ask: (question) =>
        recursors.forward({ question, recursionDesired: true, checkingDisabled: false, edns: undefined }, 'udp'),
      report: this.#report,
      wall: () => io.clock.wall(),
    })
    this.#watchTimer = setInterval(() => void watch.look(), recursorLookInterval).unref()
    const recursors: Recursors = new Recursors({
      servers,
      onOutcome: (question, isAnswered) => watch.note(question, isAnswered),
      random: settings.recursorStrategy === 'random' ? io.random : undefined,
      timeout: settings.recursorTimeout,
      exchange: (request) => this.#exchange(request),
      // Not `io.random`: its state, and with it the next id, could be derived from the order of our answers.
      nextId: () => randomInt(65536),
      clock: io.clock,
      log: io.log,
    })
    return recursors
  }

  #exchange(request: Request): Promise<Uint8Array> {
    const { transport, server, timeout, isReply } = request
    return new Promise((resolve, reject) => {
      let end: (() => void) | undefined
      const finish = (settle: () => void) => {
        if (!this.#abandon.delete(abandon)) return
        clearTimeout(timer)
        end?.()
        settle()
      }
      const abandon = (reason: Error) => finish(() => reject(reason))
      const take = (reply: Uint8Array) => finish(() => resolve(reply))
      const timer = setTimeout(() => abandon(new Error(`no response within ${timeout} ms`)), timerDelay(timeout))
      this.#abandon.add(abandon)
      const start = transport === 'udp' && server.relay === undefined ? askOverUdp : askOverStream
      try {
        end = start(request, (reply) => isReply(reply) && take(reply), abandon)
      } catch (error) {
        abandon(error as Error)
      }
      // It may have failed before `end` was assigned.
      if (!this.#abandon.has(abandon)) end?.()
    })
  }

  close(): void {
    clearInterval(this.#watchTimer)
    for (const abandon of this.#abandon) abandon(new Error('stopped'))
  }
}

type Request = Parameters<Exchange>[0]

/** @returns a function that closes the socket */
type Ask = (request: Request, onPacket: (packet: Uint8Array) => void, onError: (error: Error) => void) => () => void

const askOverUdp: Ask = ({ server, packet }, onPacket, onError) => {
  const socket = createSocket(isIPv6(server.host) ? 'udp6' : 'udp4')
  socket.on('message', onPacket)
  socket.on('error', onError)
  // Connected, so that the kernel drops packets from other sources, and a refusal is an error at once. An event and not a
  // callback of `connect`, which would be called with the error, too, when there is no route.
  socket.on('connect', () => socket.send(packet))
  socket.connect(server.port, server.host)
  return () => socket.close()
}

/** TCP, or a relay, which first gets a message that says where to send the query. */
const askOverStream: Ask = ({ transport, server: { host, port, relay }, packet }, onPacket, onError) => {
  const socket = relay === undefined ? connect(port, host) : connect(relay)
  const messages = relay === undefined ? [packet] : [Buffer.from(`${transport} ${host}`), packet]
  let received: Buffer = Buffer.alloc(0)
  socket.on('connect', () => socket.write(Buffer.concat(messages.map(framed))))
  socket.on('data', (bytes: Buffer) => {
    received = Buffer.concat([received, bytes])
    const reply = takeMessage(received)
    if (reply === undefined) return
    onPacket(reply)
    // `onPacket` ends the exchange when it accepts the reply; then this does nothing.
    onError(new Error('the response does not match the query'))
  })
  socket.on('error', onError)
  socket.on('end', () => onError(new Error('the connection closed before the response arrived')))
  return () => socket.destroy()
}
