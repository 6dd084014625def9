/**
 * Which containers of three Docker hosts reach which others in the private network, and what is missing on the way. A container of each host
 * asks all others by name twice a second, and writes down what it finds: a look from outside takes seconds on a busy machine.
 */
import { type HostName, names } from '../docker/hosts.ts'
import type { PrivateHosts } from '../docker/private-hosts.ts'

/** All must have reached each other for this long. A look with troubles takes four seconds at most. */
const calmSeconds = 5

const serviceOf = (host: HostName) => `on-${host}`

/**
 * Answers at port 6379, and prints a line for each look, like `1766419200.5 host2=tunnel host3=DNS`, without troubles after the time when all is well:
 *  - `tunnel`: the last known address does not answer
 *  - `DNS`: no answer about the name, or none in time
 *  - `catalog`: the answer has no address
 */
const program = `
  const net = require("net"), { Resolver } = require("dns").promises
  net.createServer((socket) => socket.on("error", () => {}).end("PONG")).listen(6379)
  const known = new Map()
  const ask = (host) => new Promise((done) => {
    const socket = net.connect({ host, port: 6379 })
    const end = (address) => { clearTimeout(timer); socket.destroy(); done(address) }
    const timer = setTimeout(end, 1500)
    socket.on("error", () => end()).on("data", () => end(socket.remoteAddress))
  })
  const look = async (host) => {
    const name = "on-" + host
    const [short, full] = await Promise.all([ask(name), ask(name + ".service.consul")])
    if (short && full) return known.set(host, full) && ""
    const resolver = new Resolver({ timeout: 1000, tries: 1 })
    const found = await resolver.resolve4(name + ".service.consul").catch(({ code }) => code)
    const address = Array.isArray(found) ? found[0] : known.get(host)
    if (address && !(await ask(address))) return " " + host + "=tunnel"
    return " " + host + (found === "ENOTFOUND" || found === "ENODATA" ? "=catalog" : "=DNS")
  }
  const run = async () => {
    const since = Date.now()
    const troubles = await Promise.all(process.argv.slice(1).map(look))
    console.log(since / 1000 + troubles.join(""))
    setTimeout(run, Math.max(0, since + 500 - Date.now()))
  }
  run()`

/**
 * Without a health check: Docker gives one three seconds, which a busy machine takes longer for. With a thread for each name that is looked up: one
 * that is not found takes seconds.
 */
export function runProbe(network: PrivateHosts, host: HostName): Promise<string> {
  const words = `-d --init --restart unless-stopped --no-healthcheck --network rollcall --name probe -e UV_THREADPOOL_SIZE=16 -e SERVICE_NAME=${serviceOf(host)}`
  return network.type(host, `docker run ${words} rollcall/redis node -e '${program}' ${names.join(' ')}`)
}

interface Look {
  at: number
  /** Host → what was missing on the way there. */
  troubles: [string, string][]
}

function readLooks(output: string): Look[] {
  return output.split('\n').flatMap((line) => {
    const [time = '', ...words] = line.split(' ')
    return /^\d+(\.\d+)?$/.test(time)
      ? [{ at: Number(time), troubles: words.map((word) => word.split('=') as [string, string]) }]
      : []
  })
}

export interface Reached {
  /** Seconds since the last change; infinite: not yet. */
  after: number
  /** Until when each part was missing, and between which hosts. */
  parts: string
}

/** @param since in seconds since 1970 */
export async function reachedSince(network: PrivateHosts, since: number): Promise<Reached> {
  let after = 0
  const parts = new Map<string, { until: number; ways: Set<string> }>()
  const miss = (cause: string, until: number, way: string) => {
    const part = parts.get(cause) ?? { until, ways: new Set() }
    parts.set(cause, { until: Math.max(part.until, until), ways: part.ways.add(way) })
  }
  for (const host of names) {
    const output = await network.type(host, `docker logs --since ${Math.floor(since)} probe`).catch(() => '')
    const looks = readLooks(output).filter(({ at }) => at >= since)
    const last = looks.findLastIndex(({ troubles }) => troubles.length > 0)
    const well = looks[last + 1]
    const first = looks[0]
    // While the container does not run, it does not look.
    if (first === undefined || first.at - since > calmSeconds)
      miss('start', (first?.at ?? Date.now() / 1000) - since, host)
    for (const { at, troubles } of looks) for (const [to, cause] of troubles) miss(cause, at - since, `${host}→${to}`)
    if (well === undefined || (looks.at(-1) as Look).at - well.at < calmSeconds) after = Number.POSITIVE_INFINITY
    else if (last >= 0 || well.at - since > calmSeconds) after = Math.max(after, well.at - since)
  }
  const text = [...parts].map(([cause, { until, ways }]) => `${cause} ${until.toFixed(1)} s (${[...ways].join(' ')})`)
  return { after, parts: text.join(', ') }
}
