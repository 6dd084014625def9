/** A site that appends each entry to a file in a volume, and a visitor on the laptop who adds five entries a second. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { openSync, readFileSync } from 'node:fs'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import type { Visit } from '../host-loss/visitor.ts'
import { until } from '../hosts.ts'
import type { LaptopCluster } from '../laptop-cluster.ts'

export const followingPort = 8022
const siteName = 'book.example.com'
const rate = 5

const server = `fs.appendFileSync('/book/entries', '')
http.createServer(({ url }, response) => {
  if (url.startsWith('/add/')) fs.appendFileSync('/book/entries', url.slice(5) + '\\n', { flush: true })
  response.end(url === '/entries' ? fs.readFileSync('/book/entries') : 'ok')
}).listen(8000)`

const visitor = `const timer = setInterval(() => {
  const at = Date.now()
  const report = (failure) => console.log(JSON.stringify({ at, duration: Date.now() - at, failure }))
  const options = { host: process.argv[1], path: '/add/' + at, headers: { Host: '${siteName}' }, agent: false, signal: AbortSignal.timeout(10000) }
  http.get(options, (response) => report(response.resume().statusCode === 200 ? '' : 'status ' + response.statusCode))
    .on('error', ({ message }) => report(message))
}, ${1000 / rate})
process.on('SIGINT', () => clearInterval(timer))`

interface Visits {
  /** The longest time without an acknowledged entry, in seconds. */
  outage: number
  /** The acknowledged entries that the site lacks. Each is the time of its request. */
  lost: number[]
}

export class Guestbook extends Project {
  declare readonly cluster: LaptopCluster
  readonly #address: string

  /** @param address the floating address */
  constructor(cluster: LaptopCluster, address: string) {
    super(cluster, 'book')
    this.#address = address
  }

  deploy(): Promise<string> {
    const web = {
      ...program(server),
      ...{ user: '0', restart: 'unless-stopped', ports: [`0.0.0.0:${followingPort}:8000`], volumes: ['entries:/book'] },
      labels: {
        'traefik.enable': 'true',
        'traefik.http.routers.book.rule': `Host(\`${siteName}\`)`,
        'rollcall.publish': `${followingPort}`,
      },
    }
    const everywhere = { ...program('setInterval(() => {}, 1000)'), restart: 'always', deploy: { mode: 'global' } }
    this.write('compose.yml', {
      'x-rollcall': { failover: true, 'takeover-after': '20s' },
      services: { web, everywhere },
      volumes: { entries: {} },
    })
    return this.compose('up -d 2>&1')
  }

  /** Runs the work under the visitor. The work can wait until the visitor has been served for some seconds in a row. */
  async visited(work: (untilServed: (seconds?: number) => Promise<unknown>) => Promise<unknown>): Promise<Visits> {
    const file = `${this.cluster.folder}/visits`
    const command = ['netns', 'exec', this.cluster.laptopNamespace, process.execPath, '-e', visitor, this.#address]
    const child = spawn('ip', command, { stdio: ['ignore', openSync(file, 'w'), 'inherit'] })
    const visits = (): Visit[] => (readFileSync(file, 'utf8').match(/^\{.*\}$/gm) ?? []).map((line) => JSON.parse(line))
    const untilServed = (seconds = 3) => {
      const since = Date.now()
      return until(`the visitor is served for ${seconds} s`, () => {
        const last = visits()
          .filter(({ at }) => at > since)
          .slice(-seconds * rate)
        const failed = last.find(({ failure }) => failure !== '')
        assert.equal(failed, undefined)
        return last.length === seconds * rate
      })
    }
    try {
      await untilServed()
      await work(untilServed)
      await untilServed()
    } finally {
      child.kill('SIGINT')
      await once(child, 'exit')
    }
    const served = visits().filter(({ failure }) => failure === '')
    const curl = `curl -fsS --noproxy '*' --max-time 10 -H 'Host: ${siteName}' http://${this.#address}/entries`
    const entries = new Set((await this.cluster.type(curl)).split('\n').map(Number))
    const times = served.map(({ at, duration }) => at + duration).sort((one, other) => one - other)
    const outage = Math.max(...times.map((time, index) => time - (times[index - 1] ?? time))) / 1000
    const lost = served.flatMap(({ at }) => (entries.has(at) ? [] : at))
    console.log(`      ${lost.length} of ${served.length} entries were lost. Longest outage: ${outage} s`)
    return { outage, lost }
  }
}
