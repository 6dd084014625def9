/** `BackupBench` with heartbeats in memory and three voters. The containers have no networks, so the Docker tests cover the fence. */
import assert from 'node:assert/strict'
import type { Client } from 'registry/client'
import { type Ownership, ownershipKey } from 'registry/ownership'
import type { FailoverContext } from 'rollcall-recovery/failover/failover-context'
import { BackupBench, type HostName } from './backup-bench.ts'

const tick = 250

export class FailoverBench extends BackupBench {
  readonly oldKernels = new Set<string>()
  readonly #receivers = new Map<string, (datagram: Buffer) => void>()

  constructor(world?: BackupBench['world'], hostCount?: number) {
    super(world, hostCount)
    this.agent.node.api.peers = () => ['a', 'b', 'c']
  }

  async ownership(service: string): Promise<Ownership> {
    return JSON.parse((await this.agent.client.kv.text(ownershipKey('shop', service))) ?? assert.fail('no owner'))
  }

  /** `HOST vVERSION` for each running container of the service on a running host. */
  running(service: string): string[] {
    return this.engines.flatMap(({ name, isDown }) => {
      const container = this.containerOn(name as HostName, service)
      return container?.isRunning && !isDown ? `${name} v${container.variable('VERSION')}` : []
    })
  }

  /** Lets the time pass for the failover only. */
  async pass(seconds: number): Promise<void> {
    for (let elapsed = 0; elapsed < seconds * 1000; elapsed += tick) {
      this.time += tick
      for (const { process } of [...this.processes.values()]) {
        if (elapsed % 1000 === 0) await process.failovers.read().catch(() => {})
        process.failovers.tick()
      }
      // A step of one host can make the other host save its role.
      for (const { process } of [...this.processes.values(), ...this.processes.values()])
        await process.failovers.settled()
      for (const { worker } of [...this.processes.values()]) await worker.mirrorsSettled()
    }
  }

  /** Lets the hosts act until the work has ended. */
  async during<T>(work: Promise<T>): Promise<T> {
    let isRunning = true
    const stop = () => {
      isRunning = false
    }
    work.then(stop, stop)
    for (let steps = 0; isRunning; steps++) {
      assert.ok(steps < 4000, this.report())
      await this.pass(0.25).then(() => new Promise(setImmediate))
    }
    return work
  }

  override failoverPartsOf(host: string): Pick<FailoverContext, 'clock' | 'fences' | 'openHeartbeatLink'> {
    const address = `10.210.${host.at(-1)}.253`
    const { clock, fences } = super.failoverPartsOf(host)
    const check = async () => {
      if (this.oldKernels.has(host)) throw new Error('Operation not supported')
    }
    return {
      clock,
      fences: { ...fences, check },
      openHeartbeatLink: (receive) => {
        this.#receivers.set(address, receive)
        return {
          send: (peer, datagram) => this.#receivers.get(peer)?.(datagram),
          close: () => this.#receivers.delete(address),
        }
      },
    }
  }

  override agentOf(host: string): Client {
    const client = super.agentOf(host)
    const value = () =>
      this.engines.map(({ name, isDown }) => ({ Name: name, Status: isDown ? 4 : 1, Tags: { role: 'consul' } }))
    return Object.assign(client, { agent: { ...client.agent, members: async () => ({ value: value() }) } })
  }
}
