/** Tests DNS servers and ports from a container. Imports only Node's modules, and has the exit statuses that the installer's programs.ts lists. */
import { createSocket, type Socket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect, createServer, isIP } from 'node:net'
import { setTimeout } from 'node:timers/promises'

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

const commands: Record<string, (...args: string[]) => Promise<number>> = {
  /** Says no only if the server is silent or its port is closed. An error response is an answer. */
  'dns-answers': (server, name, type, timeout, tries) =>
    query(server, name, type, Number(timeout), Number(tries)).then(
      () => yes,
      ({ code }) => (['ETIMEOUT', 'ECONNREFUSED', 'ECANCELLED'].includes(code) ? no : yes),
    ),
  /** Prints an address of the name. Retries, because the leader registers a host a moment after the host has joined. */
  async resolve(server, name, family) {
    for (let attempt = 0; attempt <= 20; attempt++, await setTimeout(500)) {
      const [address] = (await query(server, name, family === '6' ? 'AAAA' : 'A', 1000, 1).catch(() => [])) as string[]
      if (address === undefined) continue
      console.log(address)
      return yes
    }
    return no
  },
  /** Prints this host's address as a member's file server sees it, and the address of the member's leader or `-`. */
  async 'translated-address'(filesUrl, apiUrl) {
    const [seen, leader] = await Promise.all([bodyAt(`${filesUrl}/address`), bodyAt(`${apiUrl}/v1/status/leader`)])
    const leaderAddress = /^"\[?([\da-f.:]+)\]?:\d+"/.exec(leader)?.[1] ?? '-'
    if (isIP(seen.trim()) === 0) return no
    console.log(seen.trim().replace(/^::ffff:/, ''), leaderAddress)
    return yes
  },
  /** Prints the address at which the server of the join command sees this host, or else the error. */
  async 'seen-address'(url) {
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(10_000) })
      const address = (await response.text()).trim()
      const isAddress = response.ok && isIP(address) === 4
      console.log(isAddress ? address : `HTTP status ${response.status} without an IPv4 address`)
      return isAddress ? yes : no
    } catch (error) {
      const { message, cause } = error as Error & { cause?: Error }
      console.log(cause?.message ?? message)
      return no
    }
  },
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
process.exit(await commands[command]!(...args))
