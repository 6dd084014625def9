/** A complete Docker host for tests: an engine, an agent and a registrator, each of which can be stopped and restarted. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Client } from 'registry/client'
import { connect } from 'registry/connect'
import { DockerDaemon, type RunningProcess, Switch, stopProcess, untilServes } from './docker-daemon.ts'

export class DockerHost {
  readonly name: string
  readonly engine: DockerDaemon
  /** Client of the host's agent; works from this machine, through a Unix socket. */
  readonly client: Client
  agent: RunningProcess | undefined
  registrator: RunningProcess | undefined
  readonly #socket: string
  readonly #agentArgs: string[]

  /** @param set the name of the test's hosts as a group; @param peers addresses of all servers, its own among them */
  constructor(set: string, name: string, address: string, peers: readonly string[]) {
    this.name = name
    this.engine = new DockerDaemon(`${set}-${name}`, address)
    this.#socket = join(this.engine.folder, 'run', 'http.sock')
    this.client = connect({ address: `unix://${this.#socket}`, timeout: 3_000 }, {})
    const company = [`-bootstrap-expect=${peers.length}`, ...peers.map((peer) => `-retry-join=${peer}`)]
    const place = [`-node=${name}`, `-bind=${address}`, `-data-dir=${join(this.engine.folder, 'agent')}`]
    this.#agentArgs = ['agent', '-server', ...place, ...company, '-retry-interval=1s']
  }

  async startAgent(program = 'registry/bin/registry'): Promise<void> {
    const file = join(this.engine.folder, 'agent.json')
    const addresses = { http: `127.0.0.1 unix://${this.#socket}`, dns: '0.0.0.0' }
    writeFileSync(file, JSON.stringify({ addresses }))
    this.agent = this.engine.run(program, [...this.#agentArgs, `-config-file=${file}`])
    await untilServes(this.agent, `the agent of ${this.name} answers`, async () => {
      await this.client.status.leader()
      return true
    })
  }

  startRegistrator(...words: string[]): void {
    const all = ['registrator/src/main.ts', `-hostname=${this.name}`, ...words, 'consul://']
    this.registrator = this.engine.run(process.execPath, all)
  }

  async down(): Promise<void> {
    for (const running of [this.registrator, this.agent])
      if (running !== undefined) await stopProcess(running, 'SIGKILL')
    await this.engine.down()
  }
}

/** Starts `count` hosts on one switch, host1 at 10.0.79.11 and so on, whose agents form a cluster with a leader. */
export async function startDockerHosts(
  set: string,
  count: number,
  program?: string,
): Promise<{ hosts: DockerHost[]; down: () => Promise<void> }> {
  const addresses = Array.from({ length: count }, (_, at) => `10.0.79.${11 + at}`)
  const hosts = addresses.map((address, at) => new DockerHost(set, `host${at + 1}`, address, addresses))
  const between = new Switch()
  const down = async () => {
    await Promise.all(hosts.map((host) => host.down()))
    between.down()
  }
  try {
    await between.up()
    await Promise.all(
      hosts.map(async ({ engine }) => {
        await engine.up()
        between.connect(engine)
        engine.image()
      }),
    )
    await Promise.all(hosts.map((host) => host.startAgent(program)))
    return { hosts, down }
  } catch (error) {
    await down()
    throw error
  }
}
