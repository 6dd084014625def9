/** The freezer with the real guard, on plain files that stand for cgroups. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import { mock } from 'node:test'
import type { Millis } from 'registry/model'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { Channel } from 'rollcall-core/protocol/channel'
import type { Helper } from 'rollcall-core/protocol/helper-container'
import { until } from '../../../../test/until.ts'
import { put } from '../../../test/file-site.ts'
import type { RecoveryContext } from '../host/context.ts'
import { nextTurn } from '../system/turns.ts'
import { Cgroup } from './cgroup.ts'
import { FreezeInterrupted, Freezer, PauseTooLong } from './freezer.ts'

let base: string
let guards: ChildProcess[]

async function startThawGuard(): Promise<Helper> {
  const child = spawn('bash', [join(import.meta.dirname, '../../../image/thaw')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const channel = new Channel(
    child.stdout,
    child.stdin.on('error', () => {}),
  )
  const exit = once(child, 'exit')
  guards.push(child)
  await channel.receive()
  return {
    channel,
    converse: (work) => work(channel),
    close: () => Promise.all([child.stdin.end(), exit]).then(() => {}),
  }
}

function withFiles(): void {
  beforeEach(() => {
    base = fs.mkdtempSync('/var/tmp/guard-')
    guards = []
  })
  afterEach(() => {
    for (const guard of guards) guard.kill('SIGKILL')
    fs.rmSync(base, { recursive: true })
  })
}

describe('the guard of a freeze', () => {
  withFiles()
  const states = () =>
    ['cgroup.freeze', 'freezer.state'].map((name) => fs.readFileSync(`${base}/${name}`, 'utf8').trim())
  const freeze = () => put(base, { 'cgroup.freeze': '1', 'freezer.state': 'FROZEN' })
  async function arm({ channel }: Helper, seconds: number): Promise<void> {
    const files = ['vanished/cgroup.freeze', 'cgroup.freeze', 'freezer.state'].map((name) => `${base}/${name}`)
    await channel.write(`${[seconds, ...files].join('\t')}\n`)
    await channel.receive()
    freeze()
  }

  it('thaws when the recovery process has ended', async () => {
    const guard = await startThawGuard()
    await arm(guard, 600)
    assert.deepEqual(states(), ['1', 'FROZEN'])
    await guard.close()
    assert.deepEqual(states(), ['0', 'THAWED'])
  })

  it('thaws at the limit of a later freeze, also if the process freezes late', async () => {
    const guard = await startThawGuard()
    await arm(guard, 600)
    await guard.channel.write('\n')
    await arm(guard, 0.01)
    for (const _ of [1, 2]) {
      await until('the guard has thawed', () => `${states()}` === '0,THAWED')
      freeze()
    }
  })

  it('leaves a container alone that the user pauses after the freeze', async () => {
    const guard = await startThawGuard()
    await arm(guard, 600)
    await guard.channel.write('\n')
    await guard.close()
    assert.deepEqual(states(), ['1', 'FROZEN'])
  })
})

describe('the freezer', () => {
  withFiles()
  const file = 'sys/fs/cgroup/freezer/docker/abc/freezer.state'
  const state = () => fs.readFileSync(`${base}/${file}`, 'utf8')
  /** @param probedAgo the time since the last health check, for each look at the container */
  function site(healthCheck?: object, probedAgo = [0]) {
    put(base, { 'proc/7/cgroup': '5:freezer:/docker/abc\n', [file]: 'THAWED' })
    const container = { Id: 'abc', Name: '/db', State: { Pid: 7, Health: healthCheck && {} } } as ContainerDetails
    const find = async () => {
      const End = new Date(Date.now() - (probedAgo.length > 1 ? probedAgo.shift()! : probedAgo[0]!)).toISOString()
      return { Config: { Healthcheck: healthCheck }, State: { Health: { Status: 'healthy', Log: [{ End }] } } }
    }
    const context = { root: base, startThawGuard, engine: { containers: { find } } }
    return { freezer: new Freezer(context as unknown as RecoveryContext), containers: [container] }
  }

  it('keeps one guard for all freezes, and replaces a guard that has ended', async () => {
    const { freezer, containers } = site()
    const freeze = () => freezer.whileFrozen({ containers, limit: 60_000 }, async () => assert.equal(state(), 'FROZEN'))
    await Promise.all([freeze(), freeze()])
    assert.equal(guards.length, 1)
    guards[0]!.kill('SIGKILL')
    await once(guards[0]!, 'exit')
    await freeze()
    assert.equal(guards.length, 2)
    assert.equal(state(), 'THAWED')
  })

  it('does not thaw a container that the user has just paused', async () => {
    const { freezer, containers } = site()
    put(base, { [file]: 'FROZEN' })
    await assert.rejects(freezer.whileFrozen({ containers, limit: 60_000 }, async () => {}))
    assert.equal(state(), 'FROZEN')
  })

  it('waits for a health check that is due within the expected pause', async () => {
    const probedAgo = [9900, 10_050, 0]
    const { freezer, containers } = site({ Interval: 10e9 }, probedAgo)
    await freezer.whileFrozen({ containers, limit: 60_000, expected: 500 }, async () =>
      assert.deepEqual(probedAgo, [0]),
    )
  })

  it('thaws before the health check that would make the container unhealthy', async () => {
    const { freezer, containers } = site({ Interval: 0.15e9, Retries: 2 })
    const freezing = freezer.whileFrozen({ containers, limit: 60_000, keepsHealth: true }, async (signal) => {
      await once(signal, 'abort')
      assert.equal(state(), 'THAWED')
    })
    await assert.rejects(freezing, (error) => error instanceof PauseTooLong && error.limit <= 200)
  })
})

describe('a brief freeze', () => {
  withFiles()
  afterEach(() => mock.restoreAll())
  const fileOf = (name: string): string => `${base}/sys/fs/cgroup/${name}/cgroup.freeze`
  const isFrozen = (name: string): boolean => fs.readFileSync(fileOf(name), 'utf8').trim() === '1'
  const nothing = async (): Promise<void> => {}
  let freezer: Freezer
  let healthCheck: { Interval: number; Retries: number }
  /** The time since the last health check, for each request to Docker. The last value stays. */
  let probedAgo: Millis[]
  let requests: number

  beforeEach(() => {
    healthCheck = { Interval: 600e9, Retries: 1 }
    probedAgo = [0]
    requests = 0
    const find = async () => {
      const End = new Date(Date.now() - probedAgo[Math.min(requests++, probedAgo.length - 1)]!).toISOString()
      return { Config: { Healthcheck: healthCheck }, State: { Health: { Status: 'healthy', Log: [{ End }] } } }
    }
    const context = { root: base, startThawGuard, engine: { containers: { find } } }
    freezer = new Freezer(context as unknown as RecoveryContext)
    for (const name of ['db', 'web'])
      put(base, {
        [`proc/${name.length}/cgroup`]: `0::/${name}\n`,
        [`sys/fs/cgroup/${name}/cgroup.freeze`]: '0',
        [`sys/fs/cgroup/${name}/cgroup.events`]: 'populated 1\nfrozen 1\n',
      })
  })

  function freeze(name: string, work: (signal: AbortSignal) => Promise<void>, settings = {}): Promise<Millis> {
    const containers = [{ Id: name, Name: `/${name}`, State: { Pid: name.length, Health: {} } } as ContainerDetails]
    return freezer.whileFrozen({ containers, limit: 60_000, isBrief: true, keepsHealth: true, ...settings }, work)
  }

  /** @returns when the container is frozen for a long pause, which lasts until `end` */
  async function beginLongPause(name: string): Promise<{ end(): Promise<Millis> }> {
    const begun = Promise.withResolvers<void>()
    const ended = Promise.withResolvers<void>()
    const work = (): Promise<void> => {
      begun.resolve()
      return ended.promise
    }
    const pausing = freeze(name, work, { isBrief: false })
    await begun.promise
    const end = (): Promise<Millis> => {
      ended.resolve()
      return pausing
    }
    return { end }
  }

  it('asks Docker nothing until the next health check is due', async () => {
    for (const _ of [1, 2, 3]) await freeze('db', async () => assert.equal(isFrozen('db'), true))
    assert.equal(requests, 1)
    assert.equal(isFrozen('db'), false)
  })

  it('lets a health check start that is due', async () => {
    probedAgo = [600_000, 600_050, 0]
    await freeze('db', async () => assert.equal(requests, 3))
  })

  it('does not wait for the end of a slow health check', async () => {
    probedAgo = [602_000]
    await freeze('db', async () => assert.equal(requests, 1))
  })

  it('ends before the check that would make the container unhealthy, if the work turns out long', async () => {
    healthCheck.Interval = 0.3e9
    const freezing = freeze('db', (signal) => once(signal, 'abort').then(() => assert.equal(isFrozen('db'), false)))
    await assert.rejects(freezing, (error) => error instanceof PauseTooLong && error.limit <= 200)
  })

  it('thaws a container that is slow to freeze, tries again with more patience, and counts all attempts', async () => {
    const events = `${base}/sys/fs/cgroup/db/cgroup.events`
    fs.writeFileSync(events, 'frozen 0\n')
    const { thaw } = Cgroup.prototype
    let thaws = 0
    mock.method(Cgroup.prototype, 'thaw', function (this: Cgroup) {
      thaw.call(this)
      if (++thaws === 4) fs.writeFileSync(events, 'frozen 1\n')
    })
    const thawsBeforeWork: number[] = []
    const pause = await freeze('db', async () => void thawsBeforeWork.push(thaws))
    assert.deepEqual(thawsBeforeWork, [4])
    assert.ok(pause > 15 + 30 + 60 + 120, `${pause}`)
  })

  it('makes other work wait', async () => {
    const begun = Promise.withResolvers<void>()
    const other = begun.promise.then(nextTurn).then(() => isFrozen('db'))
    mock.timers.enable({ apis: ['setTimeout'] })
    await freeze('db', async () => {
      begun.resolve()
      for (const _ of [1, 2, 3]) await nextTurn()
    }).finally(() => mock.timers.reset())
    assert.equal(await other, false)
  })

  it('does not wait for the long pause of another container, and the guard protects both', async () => {
    const long = await beginLongPause('web')
    const freezing = freeze('db', async () => {
      guards[0]!.kill('SIGTERM')
      await once(guards[0]!, 'exit')
      assert.deepEqual({ db: isFrozen('db'), web: isFrozen('web') }, { db: false, web: false })
    })
    await assert.rejects(freezing, FreezeInterrupted)
    await assert.rejects(long.end(), FreezeInterrupted)
  })

  it('leaves the guard to a long pause that goes on', async () => {
    const long = await beginLongPause('web')
    await freeze('db', nothing)
    await nextTurn()
    assert.equal(isFrozen('web'), true)
    fs.writeFileSync(fileOf('db'), '1')
    guards[0]!.stdin!.end()
    await once(guards[0]!, 'exit')
    assert.deepEqual({ db: isFrozen('db'), web: isFrozen('web') }, { db: true, web: false })
    await assert.rejects(long.end(), FreezeInterrupted)
  })

  it('waits for the long pause of the same container', async () => {
    const long = await beginLongPause('db')
    const work = mock.fn(nothing)
    const freezing = freeze('db', work)
    await freeze('web', nothing)
    assert.equal(work.mock.callCount(), 0)
    await Promise.all([long.end(), freezing])
    assert.equal(work.mock.callCount(), 1)
  })

  it('can be repeated if the container stops before or during the freeze', async () => {
    fs.rmSync(`${base}/proc/3`, { recursive: true })
    await assert.rejects(freeze('web', nothing), FreezeInterrupted)
    put(base, { 'proc/3/cgroup': '5:freezer:/\n0::/\n' })
    await assert.rejects(freeze('web', nothing), FreezeInterrupted)
    const stop = async (): Promise<void> => fs.rmSync(`${base}/sys/fs/cgroup/db`, { recursive: true })
    await assert.rejects(freeze('db', stop), FreezeInterrupted)
  })
})
