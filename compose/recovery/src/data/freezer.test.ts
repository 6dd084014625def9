/** The freezer with the real guard, on plain files that stand for cgroups. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { Channel } from 'rollcall-core/protocol/channel'
import type { Helper } from 'rollcall-core/protocol/helper-container'
import { until } from '../../../../test/until.ts'
import { put } from '../../../test/file-site.ts'
import type { RecoveryContext } from '../host/context.ts'
import { Freezer, PauseTooLong } from './freezer.ts'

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
    const inspect = async () => {
      const End = new Date(Date.now() - (probedAgo.length > 1 ? probedAgo.shift()! : probedAgo[0]!)).toISOString()
      return { Config: { Healthcheck: healthCheck }, State: { Health: { Status: 'healthy', Log: [{ End }] } } }
    }
    const context = { root: base, startThawGuard, engine: { containers: { inspect } } }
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
