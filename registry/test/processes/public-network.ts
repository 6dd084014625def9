/** Machines in network namespaces, on one switch that has no route to anywhere else. Needs root. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Process, program } from './cluster.ts'

export class PublicNetwork {
  readonly folder = mkdtempSync(join(tmpdir(), 'rollcall-public-'))
  readonly #switch = `rollcall-public-${process.pid}`
  readonly #machines: Machine[] = []

  constructor() {
    ip(`netns add ${this.#switch}`)
    ip(`-n ${this.#switch} link add br0 up type bridge forward_delay 0`)
  }

  /** Every machine reaches every other machine directly, whatever their addresses are. */
  add(name: string, address: string): Machine {
    const namespace = `${this.#switch}-${name}`
    const machine = new Machine(name, address, namespace, join(this.folder, name))
    ip(`netns add ${namespace}`)
    this.#machines.push(machine)
    ip(`-n ${namespace} link add eth0 type veth peer name ${name} netns ${this.#switch}`)
    ip(`-n ${this.#switch} link set ${name} master br0 up`)
    ip(`-n ${namespace} address add ${address}/32 dev eth0`)
    for (const device of ['lo', 'eth0']) ip(`-n ${namespace} link set ${device} up`)
    ip(`-n ${namespace} route add default dev eth0`)
    return machine
  }

  async end(): Promise<void> {
    for (const machine of this.#machines) await machine.stop('SIGKILL')
    for (const { namespace } of this.#machines) ip(`netns delete ${namespace}`)
    ip(`netns delete ${this.#switch}`)
    rmSync(this.folder, { recursive: true, force: true })
  }
}

export class Machine {
  readonly name: string
  readonly address: string
  readonly namespace: string
  readonly dataDir: string
  readonly #processes: Process[] = []

  constructor(name: string, address: string, namespace: string, dataDir: string) {
    this.name = name
    this.address = address
    this.namespace = namespace
    this.dataDir = dataDir
  }

  start(words: readonly string[], environment: Record<string, string> = {}): Process {
    const started = new Process(['netns', 'exec', this.namespace, ...words], 'ip', environment)
    this.#processes.push(started)
    return started
  }

  async run(words: readonly string[], environment: Record<string, string> = {}) {
    const started = this.start(words, environment)
    const { code } = await started.ended
    return { code, output: started.output }
  }

  /** Starts a server whose HTTP API listens on all addresses. */
  startServer(flags: readonly string[], environment: Record<string, string> = {}): Process {
    const own = [`-node=${this.name}`, `-advertise=${this.address}`, `-data-dir=${this.dataDir}`]
    return this.start([program, 'agent', '-server', '-client=0.0.0.0', ...own, ...flags], environment)
  }

  /** The status is 0 if nothing answers. */
  async request(url: string, ...options: string[]): Promise<{ status: number; body: string }> {
    const curl = ['curl', '-sk', '--noproxy', '*', '-m', '20', '-w', '%{http_code}']
    const { output } = await this.run([...curl, ...options, url])
    return { status: Number(output.slice(-3)), body: output.slice(0, -3) }
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    for (const each of this.#processes.splice(0)) await each.signal(signal)
  }
}

export function ip(words: string): void {
  execFileSync('ip', words.split(' '))
}
