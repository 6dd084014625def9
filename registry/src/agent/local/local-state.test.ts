import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import { mapDisk } from '../../../test/agent/map-disk.ts'
import { service } from '../../../test/store/samples.ts'
import { BadRequest, Corrupt, NotFound, TooNew } from '../../errors.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { Disk, Io } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import { noDefinitions } from './definitions.ts'
import { LocalState } from './local-state.ts'

const web = service('web', { id: 'web1', tags: ['a'] })
const ttl: CheckDefinition = {
  id: 'service:web1',
  name: 'web up',
  notes: '',
  serviceId: 'web1',
  initialStatus: 'critical',
  initialOutput: '',
  successesBeforePassing: 0,
  failuresBeforeCritical: 0,
  deregisterServiceAfter: 0,
  how: { type: 'ttl', ttl: 10_000 },
}

/**
 * A node with a disk of its own, on which `fails` makes the writing of a file fail; `lateFailure`: the next operation of
 * that kind fails after it happened.
 */
function node(files = new Map<string, string>(), fails = (_file: string) => false) {
  const refuse = (file: string) => {
    if (fails(file)) throw Object.assign(new Error('no space left'), { code: 'ENOSPC' })
  }
  let late = ''
  const lateFailure = (operation: 'rename' | 'remove') => {
    late = operation
  }
  const failLate = (operation: 'rename' | 'remove', file: string) => {
    if (late !== operation || file.endsWith('.new')) return
    late = ''
    throw Object.assign(new Error(`i/o error, ${operation}`), { code: 'EIO' })
  }
  const sound = mapDisk(files)
  const disk: Disk = {
    ...sound,
    write: async (file, at, chunks) => {
      refuse(file)
      return sound.write(file, at, chunks)
    },
    rename: (from, to) => sound.rename(from, to).then(() => failLate('rename', to)),
    remove: async (file) => {
      refuse(file)
      files.delete(file)
      failLate('remove', file)
    },
  }
  const clock = { now: 0, wall: 0 }
  const io = {
    disk,
    clock: { now: () => clock.now, wall: () => clock.wall },
    random: new Random(1),
    log: () => {},
  } as unknown as Io
  const open = (reserved?: string) => LocalState.open(io, { reserved })
  return { files, clock, io, lateFailure, open }
}

/** A function that resolves once it was called `calls` times. */
function barrier(calls: number): () => Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  return () => {
    if (--calls === 0) resolve()
    return promise
  }
}

const ids = (local: LocalState) => [
  local.services().map(({ definition }) => definition.id),
  local.checks().map(({ definition }) => definition.id),
]

describe('services and checks of this agent', () => {
  it('are there again after a restart, unless they were deregistered', async () => {
    const { open } = node()
    const local = await open()
    await local.registerService(web, [ttl], false)
    await local.registerCheck({ ...ttl, id: 'disk', serviceId: '' })
    assert.deepEqual(ids(await open()), [['web1'], ['service:web1', 'disk']])
    await local.deregisterService('web1')
    assert.deepEqual(ids(local), [[], ['disk']])
    assert.deepEqual(ids(await open()), [[], ['disk']])
    await assert.rejects(local.deregisterService('web1'), NotFound)
  })

  it('keep the status of a check that is registered again', async () => {
    const local = await node().open()
    await local.registerService(web, [ttl], false)
    await local.updateTtl('service:web1', 'passing', 'fine')
    await local.registerService(web, [{ ...ttl, how: { type: 'ttl', ttl: 20_000 }, initialStatus: 'warning' }], false)
    const [check] = local.checks()
    assert.deepEqual([check?.result.status, check?.result.output], ['passing', 'fine'])
  })

  it('do not extend the TTL of a report that comes right after a pause of the process', async () => {
    const { clock, open } = node()
    const local = await open()
    await local.registerService(web, [{ ...ttl, initialStatus: 'passing' }], false)
    const pass = (now: number) => {
      clock.now = now
      local.tick(now)
      return local.checks()[0]?.result.status
    }
    for (let now = 100; now <= 1_000; now += 100) pass(now)
    clock.now = 61_000
    await local.updateTtl('service:web1', 'passing', 'fine')
    let lapsed = 61_000
    while (pass(lapsed) === 'passing') lapsed += 100
    assert.equal(lapsed, 71_000)
  })

  it('keep the status of a TTL check over a restart, for its TTL from the report', async () => {
    const { clock, files, open } = node()
    const local = await open()
    const other = { ...ttl, id: 'other', serviceId: '' }
    await local.registerService(web, [ttl], false)
    await local.registerCheck(other)
    await local.updateTtl('service:web1', 'passing', 'fine')
    await local.updateTtl('other', 'warning', 'hot')
    await local.deregisterCheck('other')
    await local.flush()
    const seen = async () => {
      const again = await open()
      await again.registerCheck(other)
      return again.checks().map(({ result }) => [result.status, result.output])
    }
    clock.wall = 9_999
    assert.deepEqual(await seen(), [
      ['passing', 'fine'],
      ['critical', ''],
    ])
    clock.wall = 10_000
    assert.deepEqual((await seen())[0], ['critical', ''])
    clock.wall = -9_999
    assert.deepEqual((await seen())[0], ['passing', 'fine'], 'a clock put back a little')
    clock.wall = -10_000
    assert.deepEqual((await seen())[0], ['critical', ''], 'a clock that knows nothing')
    clock.wall = 0
    files.set('checks/said', (files.get('checks/said') as string).slice(0, -20))
    assert.deepEqual((await seen())[0], ['critical', ''], 'torn by a crash')
  })

  it('write the statuses of TTL checks together, at most once a second', async () => {
    const { clock, files, open } = node()
    const local = await open()
    await local.registerService(web, [ttl], false)
    const written = new Set<string | undefined>()
    for (let now = 100; now <= 5_000; now += 100) {
      clock.now = now
      await local.updateTtl('service:web1', 'passing', `at ${now}`)
      local.tick(now)
      for (let turn = 0; turn < 20; turn++) await Promise.resolve()
      written.add(files.get('checks/said'))
    }
    assert.ok(written.size >= 5 && written.size <= 6, `${written.size} writes`)
  })

  it('keep maintenance mode over a restart', async () => {
    const { open } = node()
    await (await open()).registerCheck({ ...ttl, id: '_node_maintenance', serviceId: '', how: { type: 'maintenance' } })
    assert.equal((await open()).checks()[0]?.result.type, 'maintenance')
  })

  it('include no service without its checks after a crash in the middle of a deregistration', async () => {
    let full = false
    const { open, files } = node(new Map(), (file) => full && file.startsWith('checks/'))
    const local = await open()
    await local.registerService(web, [ttl], false)
    full = true
    await assert.rejects(local.deregisterService('web1'), /no space left/)
    full = false
    assert.deepEqual(ids(await open()), [[], []])
    assert.deepEqual([...files.keys()], [])
  })

  it('do not include a service that could not be written to disk', async () => {
    const { open } = node(new Map(), () => true)
    const local = await open()
    await assert.rejects(local.registerService(web, [], false), /no space left/)
    assert.deepEqual(ids(local), [[], []])
  })

  it('list a new service with its checks before it is on disk, and a replacement only afterwards', async () => {
    const { files, open } = node()
    const seen: unknown[] = []
    const local = await open()
    const look = () => seen.push([...ids(local), files.size])
    await local.registerService(web, [ttl], false, '', '', look)
    await local.registerService({ ...web, port: 81 }, [ttl], false, '', '', look)
    await local.registerCheck({ ...ttl, id: 'disk', serviceId: '' })
    assert.deepEqual(seen, [[['web1'], ['service:web1'], 0]])
    assert.deepEqual(ids(await open()), [['web1'], ['service:web1', 'disk']])
  })

  it('register a new service with all its checks or not at all', async () => {
    for (const full of ['services/', 'checks/2.json']) {
      let fails = true
      const { files, open } = node(new Map(), (file) => fails && file.startsWith(full))
      const local = await open()
      const checks = [ttl, { ...ttl, id: 'other' }]
      await assert.rejects(local.registerService(web, checks, false), /no space left/)
      assert.deepEqual(ids(local), [[], []])
      assert.deepEqual(ids(await open()), [[], []])
      fails = false
      await local.registerService(web, [ttl], false)
      assert.deepEqual(ids(await open()), [['web1'], ['service:web1']], [...files.keys()].join())
    }
  })

  it('are written to disk together when many are registered or deregistered at once', async () => {
    const { io, open } = node()
    const local = await open()
    // Each waits until the files of all three are on their way, so they would never end one after the other.
    const [written, removed] = [barrier(3), barrier(3)]
    io.disk.sync = written
    const all = ['a', 'b', 'c']
    await Promise.all(all.map((id) => local.registerService({ ...web, id }, [], false)))
    assert.deepEqual(ids(await open()), [all, []])
    io.disk.syncFolder = removed
    await Promise.all(all.map((id) => local.deregisterService(id)))
    assert.deepEqual(ids(await open()), [[], []])
  })

  it('have the last of the changes that were asked for at once, also beside others that fail', async () => {
    const { open } = node(new Map(), (file) => file.startsWith('checks/1'))
    const local = await open()
    const outcomes = await Promise.allSettled([
      local.registerService(web, [ttl], false),
      local.registerService({ ...web, id: 'web2' }, [], false),
      local.registerService({ ...web, port: 81 }, [], false),
      local.registerCheck({ ...ttl, id: 'other', serviceId: 'web2' }),
      local.deregisterService('web2'),
      local.registerService({ ...web, id: 'web2', port: 82 }, [], false),
    ])
    assert.deepEqual(
      outcomes.map(({ status }) => status),
      ['rejected', ...Array(5).fill('fulfilled')],
    )
    for (const each of [local, await open()]) {
      const ports = each.services().map(({ definition }) => [definition.id, definition.port])
      assert.deepEqual(
        new Map(ports as [string, number][]),
        new Map([
          ['web1', 81],
          ['web2', 82],
        ]),
      )
      assert.deepEqual(each.checks(), [])
    }
  })

  it('do not extend the TTL of a check by a registration that failed', async () => {
    let full = false
    const { clock, open } = node(new Map(), () => full)
    const local = await open()
    await local.registerService(web, [{ ...ttl, initialStatus: 'passing' }], false)
    full = true
    for (let now = 500; now <= 11_000; now += 500) {
      clock.now = now
      local.tick(now)
      const changed = { ...ttl, name: `${now}` }
      await assert.rejects(local.registerService(web, [changed], false), /no space left/)
    }
    assert.equal(local.checks()[0]?.result.status, 'critical', 'nobody has said anything for its TTL')
  })

  it('do not include after a restart what a failed write has left on disk', async () => {
    for (const last of ['deregistered', 'registered as before', 'unknown'] as const) {
      const { open, lateFailure } = node()
      const local = await open()
      if (last === 'registered as before') await local.registerService(web, [], false)
      lateFailure('rename')
      await assert.rejects(local.registerService({ ...web, port: 81 }, [], false), /i\/o error/)
      if (last === 'deregistered') await local.registerService({ ...web, port: 82 }, [], false)
      if (last === 'registered as before') await local.registerService(web, [], false)
      else if (last === 'deregistered') await local.deregisterService('web1')
      else await assert.rejects(local.deregisterService('web1'), NotFound)
      const ports = (await open()).services().map(({ definition }) => definition.port)
      assert.deepEqual(ports, last === 'registered as before' ? [80] : [], last)
    }
  })

  it('do not include what a failed write has left of a service that the configuration no longer defines', async () => {
    const { open, lateFailure } = node()
    const local = await open()
    await local.applyDefinitions({ services: [{ service: web, checks: [] }], checks: [] })
    lateFailure('rename')
    await assert.rejects(local.registerService({ ...web, port: 81 }, [], false), /i\/o error/)
    await local.applyDefinitions(noDefinitions)
    assert.deepEqual(ids(local), [[], []])
    assert.deepEqual(ids(await open()), [[], []])
  })

  it('include what was registered again after a removal that failed but happened', async () => {
    const { open, lateFailure } = node()
    const local = await open()
    await local.registerService(web, [], false)
    lateFailure('remove')
    await assert.rejects(local.deregisterService('web1'), /i\/o error/)
    await local.registerService(web, [], false)
    assert.deepEqual(ids(await open()), [['web1'], []])
  })

  it('are not loaded from a damaged file, which the error names', async () => {
    for (const [file, text] of [
      ['services/1.json', 'null'],
      ['services/2.json', '{}'],
      ['services/3.json', '{"id":'],
      ['checks/1.json', '[]'],
      ['checks/2.json', JSON.stringify({ ...ttl, serviceId: '', how: { type: 'ttl' } })],
    ] as const) {
      const { open } = node(new Map([[file, text]]))
      await assert.rejects(open(), (error: Error) => error instanceof Corrupt && error.message.includes(file), file)
    }
  })

  it('are not loaded beside any file of a newer format, and nothing is changed', async () => {
    const checksum = crc32(JSON.stringify([2, []])).toString(16)
    const newer = JSON.stringify({ format: 2, checksum, document: [] })
    // Its service is gone, so a start would remove it.
    const orphan = JSON.stringify(ttl)
    for (const file of ['services/1.json', 'checks/2.json', 'checks/said', 'services/told-tags']) {
      const stored = new Map([
        ['checks/1.json', orphan],
        [file, newer],
      ])
      const { open, files } = node(new Map(stored))
      await assert.rejects(open(), (error: Error) => error instanceof TooNew && error.message.startsWith(file), file)
      assert.deepEqual(files, stored)
    }
  })

  it("cannot have the ids of the cluster's own service and check", async () => {
    const { open } = node()
    const server = await open('consul')
    await assert.rejects(server.registerService({ ...web, id: 'consul' }, [], false), BadRequest)
    await assert.rejects(server.registerCheck({ ...ttl, id: 'serfHealth', serviceId: '' }), BadRequest)
    await assert.rejects(server.registerService(web, [{ ...ttl, id: 'serfHealth' }], false), BadRequest)
    assert.deepEqual(ids(server), [[], []])
    await (await open()).registerService({ ...web, id: 'consul' }, [], false)
  })
})
