/** Receives the alerts and heartbeats of `docker rollcall notify`. Runs behind the switch, so `scripts/hosts.sh down` ends the receiver. */
import { spawn } from 'node:child_process'
import { openSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Hosts, until } from './hosts.ts'

/** `Pebble.start` adds this address. */
const address = '10.0.77.1'
const port = 9980

const program = `http.createServer(async (request, response) => {
  console.log(request.url, String(await request.toArray()))
  response.end()
}).listen(${port}, '${address}', () => console.log('ready'))`

export class AlertReceiver {
  readonly url: string = `http://${address}:${port}/alerts`
  readonly heartbeatUrl: string = `http://${address}:${port}/heartbeat`
  readonly #hosts: Hosts
  readonly #log: string

  constructor(hosts: Hosts) {
    this.#hosts = hosts
    this.#log = join(dirname(hosts.disk('host1')), 'alerts.log')
  }

  async start(): Promise<void> {
    const command = ['netns', 'exec', `${this.#hosts.set}-switch`, process.execPath, '-e', program]
    spawn('ip', command, { stdio: ['ignore', openSync(this.#log, 'w'), 'ignore'] }).unref()
    await until('the receiver of alerts listens', () => readFileSync(this.#log, 'utf8').includes('ready'))
  }

  /** The body of each alert so far, the oldest first. */
  received(): string[] {
    return readFileSync(this.#log, 'utf8').match(/(?<=^\/alerts ).*/gm) ?? []
  }
}
