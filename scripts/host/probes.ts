/** Tests DNS servers and ports from a container. Imports only Node's modules and types, and has the exit statuses that the installer's programs.ts lists. */
import { createSocket, type Socket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect, createServer, isIP } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import type { Probe, ProbeAnswer, ProbeArguments } from '../installer/lib/probes.ts'

const yes = 0
const no = 20
const greeting = 'rollcall?'
const udpSocket = (address: string): Socket => createSocket(address.includes(':') ? 'udp6' : 'udp4')

async function query(server: string, name: string, type: string, timeout: number, tries: number): Promise<unknown> {
  const resolver = new Resolver({ timeout, tries })
  resolver.setServers([server])
  return resolver.resolve(name, type)
}

function listen(address: string, [port, protocol]: string[]): Promise<unknown> {
  if (protocol === 'tcp')
    return once(createServer((client) => client.destroy()).listen(Number(port), address), 'listening')
  const socket = udpSocket(address)
  socket.on('message', (text, from) => `${text}` === greeting && socket.send('yes', from.port, from.address))
  return once(socket.bind(Number(port), address), 'listening')
}

function reach([address = '', port, protocol]: string[]): Promise<unknown> {
  // The listener resets a connection after accepting it.
  const ignore = (): void => {}
  if (protocol === 'tcp') return once(connect(Number(port), address).on('error', ignore), 'connect')
  const socket = udpSocket(address).on('error', ignore)
  socket.send(greeting, Number(port), address)
  return once(socket, 'message')
}

/** The body of a successful response, or else ''. */
const bodyAt = (url: string): Promise<string> =>
  fetch(url, { signal: AbortSignal.timeout(3000), redirect: 'error' })
    .then((response) => (response.ok ? response.text() : ''))
    .catch(() => '')

/** A secured agent shows its certificate to every source, so that hosts can join. Nothing is sent on the connection. */
async function hasClusterCertificate(host: string, port: number): Promise<boolean> {
  const socket = connectTls({ host, port, rejectUnauthorized: false })
  const isConnected = await once(socket, 'secureConnect', { signal: AbortSignal.timeout(3000) }).then(
    () => true,
    () => false,
  )
  socket.on('error', () => {})
  return isConnected && `${socket.getPeerCertificate().issuer?.CN}`.startsWith('Rollcall CA')
}

const probes: { [P in Probe]: (args: ProbeArguments<P>) => Promise<ProbeAnswer<P>> } = {
  'dns-answers': ({ server, name, type, timeoutMs, tries }) =>
    query(server, name, type, timeoutMs, tries).then(
      () => true,
      ({ code }) => !['ETIMEOUT', 'ECONNREFUSED', 'ECANCELLED'].includes(code),
    ),
  async resolve({ server, name, family }) {
    for (let attempt = 0; attempt <= 20; attempt++, await setTimeout(500)) {
      const addresses = (await query(server, name, family === 6 ? 'AAAA' : 'A', 1000, 1).catch(() => [])) as string[]
      if (addresses.length > 0) return addresses
    }
    return []
  },
  async 'translated-address'({ filesUrl, apiUrl }) {
    const [seen, leader] = await Promise.all([bodyAt(`${filesUrl}/address`), bodyAt(`${apiUrl}/v1/status/leader`)])
    return {
      seen: isIP(seen.trim()) === 0 ? undefined : seen.trim().replace(/^::ffff:/, ''),
      leader: /^"\[?([\da-f.:]+)\]?:\d+"/.exec(leader)?.[1],
    }
  },
  async admission({ address, httpPort, httpsPort }) {
    const url = `http://${isIP(address) === 6 ? `[${address}]` : address}:${httpPort}/v1/status/leader`
    const [isSecured, response] = await Promise.all([
      hasClusterCertificate(address, httpsPort),
      fetch(url, { signal: AbortSignal.timeout(3000), redirect: 'error' }).catch(() => undefined),
    ])
    if (isSecured) return 'needs-token'
    // This endpoint needs no token.
    return response?.status === 403 ? 'refuses-source' : 'no-obstacle'
  },
  async 'seen-address'({ url }) {
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(10_000) })
      const address = (await response.text()).trim()
      if (response.ok && isIP(address) === 4) return { ok: true, address }
      return { ok: false, error: `HTTP status ${response.status} without an IPv4 address` }
    } catch (error) {
      const { message, cause } = error as Error & { cause?: Error }
      return { ok: false, error: cause?.message ?? message }
    }
  },
}

/** The two sides of a port test, which take a list of ports and print lines. Each returns its exit status. */
const portCommands: Record<string, (...args: string[]) => Promise<number>> = {
  /** Listens at each PORT/PROTOCOL for ten minutes. The first line of the output is `listens` or the error. */
  async listen(address, ...ports) {
    const listeners = Promise.all(ports.map((each) => listen(address, each.split('/'))))
    const error: Error | undefined = await listeners.then(
      () => undefined,
      (cause) => cause,
    )
    console.log(error?.message ?? 'listens')
    return error ? no : setTimeout(600_000, yes)
  },
  /** Prints each ADDRESS/PORT/PROTOCOL that does not answer. Counts rounds, so that a busy host gets as many tries as an idle host. */
  async 'closed-ports'(...targets) {
    const closed = new Set(targets)
    for (let round = 0; round < 8 && closed.size > 0; round++) {
      const attempts = [...closed].map((each) => reach(each.split('/')).then(() => closed.delete(each)))
      const pause = setTimeout(1000)
      await Promise.all(attempts.map((each) => Promise.race([each.catch(() => pause), pause])))
    }
    console.log([...closed].join('\n'))
    return yes
  },
}

const [command = '', ...args] = process.argv.slice(2)
const portCommand = portCommands[command]
if (portCommand) process.exit(await portCommand(...args))
console.log(JSON.stringify(await probes[command as Probe](JSON.parse(args[0] ?? '{}'))))
process.exit(yes)
