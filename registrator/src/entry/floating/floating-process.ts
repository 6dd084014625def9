/**
 * Runs keepalived while this host's Traefik responds. The hosts find each other in the local agent's copy of the catalog, and then need
 * neither the agent nor a quorum. Runs in the host's network.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { rm, writeFile } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { nextIndex } from 'registry/client'
import { floatingMeta, floatingService } from 'registry/entry-point'
import { parseIpv4 } from 'registry/ip'
import type { Millis } from 'registry/model'
import { type EntryContext, repeat, watchWait } from '../context.ts'
import { ProxyHealth } from '../proxy-request.ts'
import { register } from '../registration.ts'
import { drainAddress, placeOf, releaseAddress } from './host-address.ts'
import { keepalivedConfig } from './keepalived-config.ts'

const configFile = '/run/keepalived.conf'
const pidFiles = { '--pid': '/run/keepalived.pid', '--vrrp_pid': '/run/vrrp.pid' }
const checkInterval: Millis = 500
const reportInterval: Millis = 10_000

const isHeld = (address: string): boolean =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some((each) => each.address === address))

export async function runFloatingAddress(context: EntryContext, address: string): Promise<void> {
  const { client, host, signal } = context
  const health = new ProxyHealth({ host: '127.0.0.1', port: 80 })
  const keepalived = new Keepalived(context, address)
  /** Undefined until the other hosts can know of this host. Before that, this host would not hear the holder, and would take the address. */
  let peers: string[] | undefined
  let index = 0
  let reported = { state: '', at: 0 }
  await releaseAddress(address)
  void repeat(context, 'find the other hosts', async () => {
    const result = await client.catalog.service(floatingService, { stale: true, index, wait: watchWait, signal })
    index = nextIndex(index, result.index)
    const instances = result.value.filter(({ ServiceMeta }) => ServiceMeta?.[floatingMeta.address] === address)
    if (instances.some(({ Node }) => Node === host))
      peers = instances
        .flatMap(({ Node, ServiceAddress }) => (Node !== host && parseIpv4(ServiceAddress) ? ServiceAddress : []))
        .sort()
    return 0
  })
  void repeat(context, 'report to the agent', async () => {
    const Meta = { [floatingMeta.address]: address, ...(isHeld(address) && { [floatingMeta.isHeld]: 'yes' }) }
    const instance = { Name: floatingService, Address: placeOf(address).ownAddress, Meta }
    const state = JSON.stringify(instance)
    if (state === reported.state && performance.now() - reported.at < reportInterval) return checkInterval
    await register(client, { ...instance, Check: { Name: 'keepalived', TTL: '40s', Status: 'passing' } })
    await client.agent.updateCheck(
      `service:${floatingService}`,
      'passing',
      `${Meta[floatingMeta.isHeld] ? 'Holds' : 'Stands by for'} ${address}`,
    )
    reported = { state, at: performance.now() }
    return checkInterval
  })
  void repeat(context, 'check Traefik', () => health.check().then(() => checkInterval))
  await repeat(context, 'run keepalived', async () => {
    if (health.isUp && peers !== undefined) await keepalived.run(keepalivedConfig(placeOf(address), peers))
    else await keepalived.stop()
    return checkInterval
  })
  if (isHeld(address) && peers?.length) await drainAddress(address).catch(() => {})
  await keepalived.stop()
}

class Keepalived {
  readonly #context: EntryContext
  readonly #address: string
  #child: ChildProcess | undefined
  #config = ''

  constructor(context: EntryContext, address: string) {
    this.#context = context
    this.#address = address
  }

  get #isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  /** Starts keepalived, also after a crash, or gives it another configuration. */
  async run(config: string): Promise<void> {
    if (this.#isRunning && config === this.#config) return
    await writeFile(configFile, config)
    this.#config = config
    if (this.#isRunning) return void this.#child?.kill('SIGHUP')
    await this.stop()
    for (const file of Object.values(pidFiles)) await rm(file, { force: true })
    const options = [
      '--dont-fork',
      '--log-console',
      '--no-syslog',
      '--vrrp',
      '--dont-respawn',
      '--use-file',
      configFile,
    ]
    this.#child = spawn('keepalived', [...options, ...Object.entries(pidFiles).flat()], {
      stdio: 'inherit',
      detached: true,
    })
    await once(this.#child, 'spawn')
  }

  /** A holder tells the other hosts, so the next host takes the address at once. */
  async stop(): Promise<void> {
    const child = this.#child
    if (child === undefined) return
    this.#context.log('info', this.#isRunning ? 'stopping keepalived' : 'keepalived has exited')
    if (this.#isRunning && child.kill())
      await once(child, 'exit', { signal: AbortSignal.timeout(3_000) }).catch(() => {})
    try {
      // The process that speaks VRRP may outlive its parent.
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL')
    } catch {}
    this.#child = undefined
    await releaseAddress(this.#address)
  }
}
