import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { mapDisk } from '../../../test/agent/map-disk.ts'
import { service as sampleService } from '../../../test/store/samples.ts'
import { BadRequest } from '../../errors.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { Io, ProbeRequest } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import { type Definitions, noDefinitions } from './definitions.ts'
import { LocalState, type LocalStateOptions } from './local-state.ts'

const service = (id: string, port = 80) => sampleService('web', { id, port })
const check = (
  id: string,
  serviceId = '',
  how: CheckDefinition['how'] = { type: 'ttl', ttl: 1e6 },
): CheckDefinition => ({
  id,
  name: `name of ${id}`,
  notes: '',
  serviceId,
  initialStatus: 'critical',
  initialOutput: '',
  successesBeforePassing: 0,
  failuresBeforeCritical: 0,
  deregisterServiceAfter: 0,
  how,
})
const script: CheckDefinition['how'] = { type: 'script', args: ['true'], interval: 1_000, timeout: 0, outputMax: 4096 }

/** One node and its disk; `open` is a start of its agent. */
function node() {
  const files = new Map<string, string>()
  const disk = mapDisk(files)
  const clock = { now: 0 }
  const probed: ProbeRequest[] = []
  const io = {
    disk,
    clock: { now: () => clock.now, wall: () => clock.now },
    random: new Random(1),
    log: () => {},
    probe: async (request: ProbeRequest) => {
      probed.push(request)
      return { status: 'passing', output: 'ran' }
    },
  } as unknown as Io
  const open = (definitions: Definitions = noDefinitions, more: LocalStateOptions = {}) =>
    LocalState.open(io, { definitions, ...more })
  const pass = async (local: LocalState, seconds: number) => {
    for (let tick = 0; tick < seconds * 10; tick++) {
      clock.now += 100
      local.tick(clock.now)
      await Promise.resolve()
      await Promise.resolve()
    }
  }
  return { files, probed, open, pass }
}

const seen = (local: LocalState) => [
  local.services().map(({ definition }) => `${definition.id}:${definition.port}`),
  local.checks().map(({ definition, result }) => `${definition.id} ${result.status}`),
]

describe('services and checks of the configuration', () => {
  const web: Definitions = {
    services: [{ service: service('web1'), checks: [check('w', 'web1')] }],
    checks: [check('disk')],
  }

  it('are there from the start, have no file, and are gone when the configuration no longer has them', async () => {
    const { files, open } = node()
    assert.deepEqual(seen(await open(web)), [['web1:80'], ['w critical', 'disk critical']])
    assert.deepEqual([...files.keys()], [])
    assert.deepEqual(seen(await open()), [[], []])
  })

  it('have stricter rules than stored registrations, which former builds accepted', async () => {
    const { open } = node()
    await (await open()).registerCheck({ ...check('lax'), failuresBeforeWarning: 3 })
    assert.deepEqual(seen(await open()), [[], ['lax critical']])
  })

  it('replace registrations with the same id', async () => {
    const { files, open } = node()
    const first = await open()
    await first.registerService(service('web1', 81), [check('w', 'web1'), check('own', 'web1')], false)
    await first.registerService(service('other', 82), [], false)
    const second = await open(web)
    assert.deepEqual(seen(second), [
      ['other:82', 'web1:80'],
      ['own critical', 'w critical', 'disk critical'],
    ])
    assert.equal(files.size, 2, 'the other service, and the check that is not defined')
    // Its service is no longer defined, and was not registered since.
    assert.deepEqual(seen(await open()), [['other:82'], []])
  })

  it('are added, changed and removed by a reload, which keeps registrations over HTTP', async () => {
    const { open } = node()
    const local = await open(web)
    await local.registerService(service('http1', 90), [check('h', 'http1')], false)
    await local.registerCheck(check('mem'))
    for (const id of ['w', 'disk', 'h', 'mem']) await local.updateTtl(id, 'passing', '')
    const before = local.revision
    await local.applyDefinitions({
      services: [
        { service: service('web1', 8080), checks: [check('w', 'web1', { type: 'ttl', ttl: 2e6 })] },
        { service: service('web2'), checks: [] },
      ],
      checks: [check('of http1', 'http1')],
    })
    assert.ok(local.revision > before)
    const [services, checks] = seen(local)
    assert.deepEqual(services?.sort(), ['http1:90', 'web1:8080', 'web2:80'])
    assert.deepEqual(checks?.sort(), ['h passing', 'mem passing', 'of http1 critical', 'w passing'])
    await local.applyDefinitions(noDefinitions)
    assert.deepEqual(seen(local), [['http1:90'], ['h passing', 'mem passing']])
  })

  it('are replaced by a registration over HTTP, until a configuration defines them again', async () => {
    const { open } = node()
    const local = await open(web)
    await local.registerService(service('web1', 81), [], false)
    await local.applyDefinitions(noDefinitions)
    assert.deepEqual(seen(local)[0], ['web1:81'])
    assert.deepEqual(seen(await open(web))[0], ['web1:80'])
  })

  it('change nothing if one of them is invalid', async () => {
    const { open } = node()
    const local = await open(web, { reserved: 'consul' })
    const before = seen(local)
    for (const [definitions, reason] of [
      [{ services: [], checks: [check('a'), check('b', 'nobody')] }, /ServiceID "nobody" does not exist/],
      [{ services: [{ service: service('consul'), checks: [] }], checks: [] }, /\bconsul\b/],
      [{ services: [], checks: [check('serfHealth')] }, /serfHealth/],
      [{ services: [], checks: [check('b', 'web1')] }, /ServiceID "web1" does not exist/],
    ] as const) {
      await assert.rejects(
        local.applyDefinitions(definitions as unknown as Definitions),
        (error: Error) => error instanceof BadRequest && reason.test(error.message) && matchSnapshot(error),
      )
      assert.deepEqual(seen(local), before)
    }
  })
})

describe('programs of checks', () => {
  it('run only if that is enabled, for configuration files or for HTTP as well', async () => {
    const definitions = { services: [], checks: [check('file', '', script)] }
    for (const [scripts, ran] of [
      [{ files: false, remote: false }, []],
      [{ files: true, remote: false }, ['file']],
      [{ files: true, remote: true }, ['file', 'http']],
    ] as const) {
      const { open, pass, probed } = node()
      // Registered while scripts were enabled, and still on disk.
      await (await open()).registerCheck(check('http', '', { ...script, timeout: 7 }))
      const local = await open(definitions, { scripts })
      await pass(local, 3)
      const names = new Set(probed.map(({ timeout }) => (timeout === 7 ? 'http' : 'file')))
      assert.deepEqual([...names].sort(), ran)
      for (const { definition, result } of local.checks()) {
        if ((ran as readonly string[]).includes(definition.id)) assert.equal(result.output, 'ran')
        else {
          assert.equal(result.status, 'critical')
          assert.match(
            result.output,
            /^Scripts are disabled on this agent; to enable, configure 'enable_script_checks'/,
          )
        }
      }
    }
  })
})

describe('alias checks', () => {
  it('follow the checks of a local service as soon as they change, through other alias checks, too', async () => {
    const local = await node().open()
    await local.registerService(service('db'), [check('db up', 'db')], false)
    await local.registerService(service('web'), [check('w', 'web', { type: 'alias', node: '', service: 'db' })], false)
    await local.registerService(service('top'), [check('t', 'top', { type: 'alias', node: '', service: 'web' })], false)
    const outputs = () => local.checks().map(({ result }) => result.output)
    local.tick(100)
    const failing = (name: string, output: string) => `Aliased check "name of ${name}" failing: ${output}`
    assert.deepEqual(outputs(), ['', failing('db up', ''), failing('w', failing('db up', ''))])
    await local.updateTtl('db up', 'passing', 'fine')
    assert.deepEqual(outputs(), ['fine', 'All checks passing.', 'All checks passing.'])
    await local.updateTtl('db up', 'warning', 'hot')
    assert.deepEqual(outputs().slice(1), [failing('db up', 'hot'), failing('w', failing('db up', 'hot'))])
    await local.registerCheck({ ...check('disk'), initialStatus: 'critical' })
    local.tick(200)
    assert.equal(local.checks()[1]?.result.status, 'critical', 'a check of the node counts')
    await local.deregisterCheck('disk')
    await local.deregisterService('db')
    local.tick(300)
    const gone = 'Service db could not be found on node '
    assert.deepEqual(outputs(), [gone, failing('w', gone)])
  })

  const aliasOf = (id: string, serviceId: string, target: string, node = '') =>
    check(id, serviceId, { type: 'alias', node, service: target })

  it('that follow each other have the status of the other checks, and come to rest', async () => {
    const local = await node().open()
    await local.registerService(
      service('a'),
      [aliasOf('a1', 'a', 'b'), aliasOf('a2', 'a', 'a'), check('up', 'a')],
      false,
    )
    await local.registerService(service('b'), [{ ...aliasOf('b1', 'b', 'a'), initialStatus: 'passing' }], false)
    await local.registerCheck(aliasOf('n1', '', 'a'))
    await local.registerCheck(aliasOf('n2', '', 'b'))
    let now = 0
    for (const status of ['critical', 'passing', 'warning', 'passing'] as const) {
      await local.updateTtl('up', status, 'why')
      const { revision } = local
      now += 1000
      local.tick(now)
      assert.deepEqual(new Set(local.checks().map(({ result }) => result.status)), new Set([status]))
      assert.equal(local.revision, revision)
    }
  })

  it('that quote each other through the catalog come to rest', async () => {
    const { open, pass } = node()
    const catalog = () => ({ services: [], checks: local.checks().map(({ result }) => result) })
    const local: LocalState = await open(noDefinitions, { node: 'n1', catalog })
    for (const id of ['a', 'b', 'c']) await local.registerCheck(aliasOf(id, '', '', 'n1'))
    await pass(local, 12)
    const { revision } = local
    await pass(local, 3)
    assert.equal(local.revision, revision)
  })

  it('follow a node or its service in the catalog', async () => {
    const { open, pass } = node()
    const rows = [
      { id: 'serfHealth', name: 'Serf Health Status', status: 'passing', output: '', serviceId: '' },
      { id: 'w', name: 'w', status: 'warning', output: 'hot', serviceId: 'web' },
    ]
    const catalog = (name: string) => (name === 'n2' ? { services: [{ id: 'web' }], checks: rows } : undefined)
    const local = await open(noDefinitions, { node: 'n1', catalog })
    await local.registerCheck(check('n', '', { type: 'alias', node: 'n2', service: '' }))
    await local.registerCheck(check('s', '', { type: 'alias', node: 'n2', service: 'web' }))
    await local.registerCheck(check('u', '', { type: 'alias', node: 'n3', service: 'web' }))
    await local.registerCheck(check('d', '', { type: 'alias', node: 'n2', service: 'db' }))
    await pass(local, 1.2)
    const statuses = () => local.checks().map(({ result }) => `${result.status} ${result.output}`)
    assert.deepEqual(statuses().toSpliced(2, 1), [
      'passing All checks passing.',
      'warning Aliased check "w" failing: hot',
      'critical Service db could not be found on node n2',
    ])
    assertMentions(statuses()[2], /^critical /, 'n3')
    matchSnapshot(statuses()[2])
    rows[0]!.status = 'critical'
    await pass(local, 1.2)
    assert.deepEqual(statuses().slice(0, 2), [
      'critical Aliased check "Serf Health Status" failing: ',
      'critical Aliased check "Serf Health Status" failing: ',
    ])
  })
})
