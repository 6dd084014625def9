/** Both hosts of an exclusive service with data, whose disks can stall. `test/failover.test.ts` runs the units with the plugin. */
import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { type Ownership, ownershipText, parseOwnership, withSwappedHosts } from 'registry/ownership'
import { migratedPlan } from 'rollcall-core/migrations/failover-plans'
import { FailoverUnit } from './failover-unit.ts'
import { RunningHosts } from './running-hosts.ts'

const names = ['a', 'b', 'c']
const threeServers = {
  agent: { members: async () => ({ value: names.map((Name) => ({ Name, Status: 1, Tags: { role: 'consul' } })) }) },
  status: { peers: async () => ({ value: names }) },
}

class Pair {
  now = 0
  index = 1
  ownership = {
    ...{ serial: 1, plan: 'plan', epoch: 1, owner: 'a', standby: 'b', isExclusive: true, reason: '', takeovers: [] },
    ...{ isArmed: false, isSuspended: false, isStarting: false, isLossless: false, isReturn: false, changedAt: 0 },
  } as Ownership
  readonly hosts = { a: this.#host('a', 'b'), b: this.#host('b', 'a') }

  /** @param check runs at each tick */
  async pass(seconds: number, check = () => {}): Promise<void> {
    for (const end = this.now + seconds * 1000; this.now < end; check()) {
      this.now += 250
      for (const { unit } of Object.values(this.hosts)) {
        unit.key.observe(this.#pair() as never, this.index, this.now)
        unit.tick()
      }
      await setImmediate()
    }
  }

  store(ownership: Ownership): true {
    this.ownership = ownership
    this.index++
    return true
  }

  #pair() {
    return { Value: btoa(ownershipText(this.ownership, 0)), ModifyIndex: this.index }
  }

  #host(name: 'a' | 'b', peer: 'a' | 'b') {
    let disk = Promise.withResolvers<void>()
    disk.resolve()
    const onDisk = <T>(result: T) => disk.promise.then(() => result)
    const NetworkingConfig = { EndpointsConfig: { net: { IPAMConfig: { IPv4Address: '10.0.0.2' } } } }
    const plan = {
      ...{ id: 'plan', project: 'shop', service: 'db', epoch: 1, isExclusive: true },
      containerId: name === 'a' ? 'id' : undefined,
      peer: { name: peer, address: peer, secret: 'secret' },
      container: { name: 'db', request: { Labels: {}, HostConfig: {}, NetworkingConfig }, injectedFiles: [] },
      data: { lossMax: 900_000, job: { epoch: 1 } },
    }
    const running = {
      Name: '/db',
      Config: { Labels: { 'rollcall.settings': 'plan' } },
      State: { Status: 'running', Running: true },
    }
    const set = async (_unit: string, _addresses: string[], duration: number) => {
      host.openUntil = this.now + duration
    }
    const context = {
      ...{ host: name, now: () => this.now, clock: () => this.now, log: () => {} },
      engine: { find: async () => ({}), containers: { find: async () => running } },
      failoverFiles: { saveRole: onDisk, grantPermit: onDisk },
      fences: { check: async () => {}, set },
    }
    const kv = {
      get: async () => ({ value: this.#pair(), index: this.index }),
      put: async (_key: string, text: string, { cas }: { cas: number }) =>
        cas === this.index && this.store(parseOwnership(text)!),
    }
    const services = {
      link: { send: (_address: string, datagram: Buffer) => void this.hosts[peer].unit.receive(datagram) },
      withAgent: (work: (client: object) => unknown) => work({ kv, ...threeServers }),
      callWorker: (operation: string) =>
        operation === 'standBy' && !host.hasHangingWorker
          ? onDisk({ backup: { epoch: 0, at: 0 } })
          : new Promise(() => {}),
      hosts: new RunningHosts(context.clock),
      onRoleChange: () => {},
      isShuttingDown: () => false,
      wake: () => {},
    }
    const host = {
      unit: new FailoverUnit(context as never, services as never, migratedPlan(plan as never), undefined),
      openUntil: 0,
      hasHangingWorker: false,
      stall: () => {
        disk = Promise.withResolvers()
      },
      resume: () => disk.resolve(),
    }
    return host
  }
}

describe('a service with failover, when a disk stalls', () => {
  let pair: Pair
  beforeEach(async () => {
    pair = new Pair()
    await pair.pass(5)
    assert.ok(pair.ownership.isArmed)
  })

  it('keeps its fence open and its standby armed', async () => {
    const { a, b } = pair.hosts
    const { index } = pair
    a.stall()
    b.stall()
    await pair.pass(90, () => assert.ok(a.openUntil > pair.now && a.openUntil < Infinity))
    assert.equal(pair.index, index)
  })

  it('disarms a standby whose worker hangs, before that standby could take over', async () => {
    const { a, b } = pair.hosts
    b.stall()
    await pair.pass(170, () => assert.ok(a.openUntil > pair.now))
    assert.deepEqual([pair.ownership.isArmed, /^b .*disk/.test(pair.ownership.reason)], [false, true])
    b.resume()
    await pair.pass(5)
    assert.ok(pair.ownership.isArmed)
  })

  it('returns to its former owner if the worker of the new owner hangs', async () => {
    const { a, b } = pair.hosts
    b.hasHangingWorker = true
    await pair.pass(10)
    pair.store(withSwappedHosts(pair.ownership))
    await pair.pass(170)
    assert.deepEqual([pair.ownership.owner, a.openUntil > pair.now], ['a', true])
  })

  it('gets a long promise only when the standby has saved that promise', async () => {
    const { a, b } = pair.hosts
    b.stall()
    a.unit.machine.isStopping = true
    await pair.pass(3, () => assert.ok(!a.unit.mayStop))
    b.resume()
    await pair.pass(0.5)
    assert.ok(a.unit.mayStop)
  })

  it('opens the fence of a new owner only when that host has saved its role', async () => {
    const { b } = pair.hosts
    b.stall()
    pair.store(withSwappedHosts(pair.ownership))
    await pair.pass(30, () => assert.ok(b.openUntil <= pair.now))
    b.resume()
    await pair.pass(2)
    assert.ok(b.openUntil > pair.now)
  })
})
