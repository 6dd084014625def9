/** The page Cluster in each state of the servers. */
import assert from 'node:assert/strict'
import { PageReader } from '../../../../test/web/page-reader.ts'
import type { LevelStatus, ServerHealth } from '../../../agent/surface.ts'
import { NoLeader } from '../../../errors.ts'
import type { MemberStatus } from '../../../model.ts'

const noAnswer = async () => {
  throw new NoLeader()
}

/** Servers with their gossip statuses; their operator surface does not answer. */
function servers(statuses: Record<string, MemberStatus>, more = {}): PageReader {
  const reader = new PageReader()
  reader.setServers(statuses)
  Object.assign(reader.surface, { operator: { servers: noAnswer, health: noAnswer }, ...more })
  return reader
}

const report = (name: string, at: number, more: Partial<ServerHealth> = {}): ServerHealth => ({
  id: name,
  name,
  address: `10.0.0.${at}:8300`,
  serfStatus: 'alive',
  version: '1.8.7',
  leader: at === 1,
  lastContact: 50,
  lastTerm: 4,
  lastIndex: 1000,
  healthy: true,
  voter: true,
  stableSince: 0,
  ...more,
})

function reported(...list: ServerHealth[]): PageReader {
  const reader = servers(Object.fromEntries(list.map(({ name }) => [name, 'alive'])))
  const health = async () => ({ healthy: true, failureTolerance: 0, servers: list })
  return Object.assign(reader, {
    surface: Object.assign(reader.surface, { operator: { servers: async () => list, health } }),
  })
}

describe('the page Cluster', () => {
  it('says how many servers agree and how many may fail', async () => {
    const cases: [Record<string, MemberStatus>, string][] = [
      [{ a: 'alive' }, 'One server decides alone a leads. If it is lost'],
      [{ a: 'alive', b: 'alive' }, 'Two servers agree. None may fail. a leads. They agree only together.'],
      [{ a: 'alive', b: 'alive', c: 'alive' }, 'Three servers agree. One may fail.'],
      [{ a: 'alive', b: 'suspect', c: 'failed' }, 'Two of three servers agree. None may fail.'],
      [{ a: 'alive', b: 'alive', c: 'alive', d: 'alive', e: 'alive' }, 'Five servers agree. Two may fail.'],
    ]
    for (const [statuses, words] of cases) {
      const text = await servers(statuses).read('cluster')
      assert.ok(text.startsWith(words), text.slice(0, 200))
    }
  })

  it('says without a leader which servers to start, and how to go on when they are gone, and does not ask for one', async () => {
    const reader = servers(
      { a: 'alive', b: 'failed', c: 'failed' },
      { leader: () => '', configuration: () => ({ DataDir: '/data' }) },
    )
    Object.assign(reader.surface.operator, { health: () => assert.fail('this waits for a leader') })
    const text = await reader.read('cluster')
    assert.match(text, /^No server leads, so nothing can be written golden hears 1 of 3 servers, and 2 are needed\./)
    assert.match(text, /Start b and c again\. As soon as 2 of the 3 servers run/)
    assert.match(text, /registry recover -data-dir \/data/)
  })

  it('waits for nobody when enough servers are there to elect a leader', async () => {
    const text = await servers({ a: 'alive', b: 'alive', c: 'failed' }, { leader: () => '' }).read('cluster')
    assert.match(text, /Wait some seconds\. 2 of 3 servers answer, which is enough/)
    assert.doesNotMatch(text, /registry recover/)
  })

  it('says on an agent without a cluster how it finds one', async () => {
    const text = await servers({}, { leader: () => '' }).read('cluster')
    assert.match(text, /^golden has not found a cluster yet/)
    assert.match(text, /registry join ADDRESS/)
  })

  it('waits on the first host for as many servers as Overview does', async () => {
    const reader = servers({ golden: 'alive' }, { leader: () => '', peers: () => [] })
    for (const { tags } of reader.surface.members('lan')) tags.expect = '3'
    const text = await reader.read('cluster')
    assert.match(text, /^Waiting for two more servers golden is here\./)
    assert.equal(text, await reader.read(''))
  })

  it('shows of each server how far behind it is, since when it is well or when it last answered', async () => {
    const reader = reported(
      report('a', 1),
      report('b', 2, { lastIndex: 400 }),
      report('c', 3, { healthy: false, lastContact: 60_000, lastIndex: 999 }),
      report('d', 4, { voter: false, lastIndex: 995 }),
    )
    const clock = reader.node.options.clock as { wall(): number }
    clock.wall = () => 3_600_000
    const text = await reader.read('cluster')
    assert.match(text, /a 10\.0\.0\.1:8300 leads ✓ well since 1970-01-01 00:00:00 UTC up to date term 4, index 1,000/)
    assert.match(text, /b 10\.0\.0\.2:8300 votes ✓ well [^✓]* 600 entries behind/)
    assert.match(text, /c 10\.0\.0\.3:8300 votes ✕ not well last answer at 1970-01-01 00:59:00 UTC 1 entry behind/)
    assert.match(text, /d 10\.0\.0\.4:8300 learns it votes when/)
    assert.match(text, /What to do about c/)
  })

  it('says which agents keep the cluster from a newer level, and how it rises', async () => {
    const agent = (name: string, build: string, level: number) =>
      ({ name, build, level, status: 'alive', server: true }) as const
    const agents = [agent('a', '0.2.0', 3), agent('b', '0.1.0', 1)]
    const read = (status: LevelStatus) =>
      servers({ a: 'alive' }, { levels: { status: async () => status } }).read('cluster')
    const held = await read({ level: 1, newest: 3, agents, obstacles: ['b runs Rollcall 0.1.0: upgrade it'] })
    assert.match(held, /0\.2\.0 1 agent: a 0\.1\.0 1 agent: b/)
    assert.match(held, /stays at level 1 of 3, .*: b runs Rollcall 0\.1\.0: upgrade it/)
    const ready = await read({ level: 1, newest: 3, agents: agents.slice(0, 1), obstacles: [] })
    assert.match(ready, /registry operator levels -raise/)
  })

  it('has commands that leave files to the shell, since `registry` may run in a container', async () => {
    const text = await servers({ a: 'alive', b: 'failed', c: 'failed' }, { leader: () => '' }).read('cluster')
    assert.match(text, /registry snapshot save -stale - >backup\.snap .* docker run --rm -it --volumes-from /)
    assert.match(text, /registry snapshot restore - <rollcall-dc1\.snap /)
  })

  it('says whether this agent saves snapshots by itself, and when it last did', async () => {
    const reader = servers({ a: 'alive' })
    assert.match(await reader.read('cluster'), /servers save snapshots by themselves\. golden does not\./)
    reader.services = { backup: () => ({ every: 86_400_000, last: 0, since: 0, error: undefined }) }
    assert.match(
      await reader.read('cluster'),
      /golden saves one every 24 hours by itself; the last one was made at 1970-01-01 00:00:00 UTC\./,
    )
  })

  it('does not guess how much of the log a server has that has not answered this leader', async () => {
    const unheard = { healthy: false, lastContact: undefined, lastTerm: 0, lastIndex: 0 } as Partial<ServerHealth>
    const text = await reported(report('a', 1), report('b', 2), report('c', 3, unheard)).read('cluster')
    assert.match(text, /it has not answered this leader not known/)
    assert.doesNotMatch(text, /behind/)
  })
})
