/**
 * Runs in each container. `serve` answers on every port with "SERVICE in NETWORK", the place where the connection arrived.
 * `names` and `addresses` probe other containers, and print the results as JSON.
 */
import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'

/** Ports by the network to whose address they are bound. The port of `*` is bound to all addresses. */
export type Ports = Record<string, number>

export interface ServerSettings {
  service: string
  networks: string[]
  ports: Ports
}

export interface NameTarget {
  /** A name that must lead to the container, if the two containers share a network. */
  awaited: string | undefined
  names: string[]
}

/** The outcome of a name: its addresses, none if it does not exist, or the code of any other error. */
export type NameResults = Record<string, { address: string; reverse: string; answers: Answers }[] | string>

/** The answer, "refused", "silent" or an error code, by protocol and port, such as "tcp *". */
export type Answers = Record<string, string>

/** Timeout for an answer or a refusal that must come. */
const timeout = 15_000
/** Timeout for an address that the container was not given. Docker drops such packets, so every run waits for this long. */
const silenceTimeout = 1000

const { service, networks, ports }: ServerSettings = JSON.parse(process.env.SETTINGS as string)
const resolver = new Resolver({ timeout: 5000, tries: 3 })

async function serve(): Promise<string[]> {
  const addresses = await Promise.all(
    networks.map(async (network) => (await resolver.resolve4(`${service}.${network}`))[0] as string),
  )
  for (const [index, address] of [...addresses, '0.0.0.0'].entries()) {
    const port = ports[networks[index] ?? '*'] as number
    const tcp = createServer((socket) => {
      socket.on('error', () => {}).end(`${service} in ${networks[addresses.indexOf(socket.localAddress as string)]}`)
    })
    // Node does not tell at which address a datagram for the wildcard port arrived.
    const udp = createSocket('udp4')
    udp.on('message', (_, from) => udp.send(`${service} in ${networks[index] ?? '*'}`, from.port, from.address))
    await Promise.all([once(tcp.listen(port, address), 'listening'), once(udp.bind(port, address), 'listening')])
  }
  return addresses
}

async function probeNames(targets: NameTarget[]): Promise<NameResults> {
  const results: NameResults = {}
  const probes = new Map<string, Promise<Exclude<NameResults[string], string>[number]>>()
  const probe = async (address: string) => {
    const name = `${address.split('.').reverse().join('.')}.in-addr.arpa`
    const [reverse, answers] = await Promise.all([resolver.resolvePtr(name).catch(failure), ask(address, timeout)])
    return { address, reverse: `${reverse}`, answers }
  }
  const probeOnce = (address: string) => probes.get(address) ?? probes.set(address, probe(address)).get(address)!
  await Promise.all(
    targets.map(async ({ awaited, names }) => {
      if (awaited !== undefined) await untilReached(awaited)
      // One name at a time: all names of all containers at once would overflow the name server's socket.
      for (const name of names) {
        const found = await resolver.resolve4(name).catch(failure)
        results[name] = typeof found === 'string' ? found : await Promise.all(found.map(probeOnce))
      }
    }),
  )
  return results
}

function failure({ code }: NodeJS.ErrnoException): string[] | string {
  return code === 'ENOTFOUND' || code === 'ENODATA' ? [] : `${code}`
}

/** A host learns of a new container a moment after its start. Gives up silently, as the probes then show what is wrong. */
async function untilReached(name: string): Promise<void> {
  const deadline = AbortSignal.timeout(timeout)
  while (!deadline.aborted && !(await askTcp(name, ports['*'] as number, timeout)).includes(' in ')) await pause(100)
}

async function ask(address: string, within: number): Promise<Answers> {
  const asked = Object.entries(ports).flatMap(([network, port]) => [
    askTcp(address, port, within).then((answer) => [`tcp ${network}`, answer]),
    askUdp(address, port, within).then((answer) => [`udp ${network}`, answer]),
  ])
  return Object.fromEntries(await Promise.all(asked))
}

function askTcp(host: string, port: number, within: number): Promise<string> {
  return outcome(once(connect({ host, port, family: 4 }), 'data'), within)
}

function askUdp(address: string, port: number, within: number): Promise<string> {
  // Only a connected socket reports a closed port, and ignores an answer from another address.
  const socket = createSocket('udp4')
  socket.connect(port, address, () => socket.send('?'))
  return outcome(once(socket, 'message'), within)
}

function outcome(answer: Promise<unknown[]>, within: number): Promise<string> {
  const settled = answer.then(
    ([bytes]) => `${bytes}`,
    ({ code }) => (code === 'ECONNREFUSED' ? 'refused' : code),
  )
  return Promise.race([settled, pause(within, 'silent')])
}

const [command, argument = ''] = process.argv.slice(1)
const print = (result: unknown) => process.stdout.write(JSON.stringify(result), () => process.exit())
if (command === 'serve') serve().then((addresses) => console.log('listening', ...addresses))
else if (command === 'names') probeNames(JSON.parse(argument)).then(print)
else Promise.all(JSON.parse(argument).map((address: string) => ask(address, silenceTimeout))).then(print)
