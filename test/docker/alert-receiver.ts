/** Receives the alerts and heartbeats of `docker rollcall notify`. Runs behind the switch, so `scripts/hosts.sh down` ends the receiver. */
import { spawn } from 'node:child_process'
import { openSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Hosts, until } from './hosts.ts'

const port = 9980

const program = (address: string) => `http.createServer(async (request, response) => {
  console.log(request.url, String(await request.toArray()))
  response.end()
}).listen(${port}, '${address}', () => console.log('ready'))`

export class AlertReceiver {
  readonly origin: string
  readonly url: string
  readonly heartbeatUrl: string
  readonly #address: string
  readonly #hosts: Hosts
  readonly #log: string

  /** @param address of the switch. `Pebble.start` adds the default address */
  constructor(hosts: Hosts, address = '10.0.77.1') {
    this.origin = `http://${address}:${port}`
    this.url = `${this.origin}/alerts`
    this.heartbeatUrl = `${this.origin}/heartbeat`
    this.#address = address
    this.#hosts = hosts
    this.#log = join(dirname(hosts.disk('host1')), 'alerts.log')
  }

  async start(): Promise<void> {
    const command = ['netns', 'exec', `${this.#hosts.set}-switch`, process.execPath, '-e', program(this.#address)]
    spawn('ip', command, { stdio: ['ignore', openSync(this.#log, 'w'), 'ignore'] }).unref()
    await until('the receiver of alerts listens', () => readFileSync(this.#log, 'utf8').includes('ready'))
  }

  /** The rest of the path of each request whose path has this prefix. */
  pathsBelow(prefix: string): string[] {
    const lines = readFileSync(this.#log, 'utf8').split('\n').slice(0, -1)
    return lines.flatMap((line) => (line.startsWith(prefix) ? line.slice(prefix.length).trim() : []))
  }

  /** The body of each alert so far, the oldest first. */
  received(): string[] {
    return readFileSync(this.#log, 'utf8').match(/(?<=^\/alerts ).*/gm) ?? []
  }
}
