import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { assertMentions } from '../../test/mentions.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { pendingSteps } from '../deploy/src/operations/projects/pending-work.ts'
import { commitOf } from '../deploy/src/resources/files/checkout.ts'
import { EngineDouble } from './engine-double.ts'
import { ImageStore } from './image-store.ts'
import { type ProjectFile, resolvedProject } from './project-file.ts'
import { addStarter } from './starter-double.ts'
import { UnitBench } from './unit-bench.ts'

const up = 'compose up -d'
const site = (): ProjectFile => ({
  db: { image: 'db:1', volumes: ['rows:/rows'], host: 'host1' },
  web: { volumes: ['./conf:/conf:ro', './uploads:/uploads'], dependencies: ['db'] },
  front: { volumes: ['./conf:/conf:ro'], keys: { ports: [{ target: 80, published: '80' }] } },
})
let bench: UnitBench

function useSite(): void {
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
    for (const engine of bench.engines) addStarter(bench, engine)
    for (const name of ['conf', 'uploads']) fs.mkdirSync(`${bench.directory}/${name}`)
    fs.writeFileSync(`${bench.directory}/conf/file`, 'one')
  })
  afterEach(() => bench.close())
}

/** Also checks that the whole `up` would have changed nothing. @returns the output */
async function expectShortcut(): Promise<string> {
  const writes: string[] = []
  const keys = () => bench.agent.json('/v1/kv/rollcall/deploy/?recurse')
  for (const server of [bench.agent, ...bench.engines])
    server.intercept = (request) => void (/^GET|\/exec\b/.test(request) || writes.push(request))
  const output = await bench.expect(up)
  assert.deepEqual([pendingSteps(bench.pending!), writes], [[], []])
  const before = await keys()
  bench.agent.intercept = () => undefined
  bench.remembersUps = false
  const whole = await bench.expect(up)
  bench.remembersUps = true
  assert.deepEqual([await keys(), writes], [before, []])
  assert.deepEqual(output.match(/^(Warning|Files).*/gm)?.sort(), whole.match(/^(Warning|Files).*/gm)?.sort())
  return output
}

describe('an unchanged up', () => {
  useSite()

  for (const settings of [undefined, { backup: '1h' }, { failover: true }])
    it(`takes no lock, writes nothing and repeats the warnings, with x-rollcall: ${JSON.stringify(settings)}`, async () => {
      bench.settings = settings
      await bench.apply({ ...site(), db: { volumes: ['rows:/rows'] } })
      bench.store('new data')
      await bench.advance(60_000)
      if (settings?.failover) await bench.untilRoles('host1 host2 armed')
      assertMentions(await expectShortcut(), 'shop-web-1', 'up to date', ...(settings?.failover ? ['port 80'] : []))
    })

  it('repeats the warning about a low max-data-loss, but not the note about the default interval', async () => {
    bench.settings = { failover: true, 'max-data-loss': '1m' }
    assertMentions(await bench.apply({ db: { volumes: ['rows:/rows'] } }), 'every 15m')
    const output = await expectShortcut()
    assertMentions(output, 'up to date', 'max-data-loss of 1m')
    assert.doesNotMatch(output, /every 15m/)
  })

  it('does all work again after the upgrade of a host', async () => {
    const network = bench.containerOn('host3', 'network')!
    Object.assign(network.Labels, {
      'com.docker.compose.project': 'rollcall',
      'com.docker.compose.oneoff': 'False',
      'org.opencontainers.image.title': 'rollcall/network',
    })
    bench.settings = { failover: true }
    await bench.apply({ db: { volumes: ['rows:/rows'] } })
    assertMentions(await expectShortcut(), 'up to date')
    network.ImageID = 'sha256:upgraded'
    assert.doesNotMatch(await bench.expect(up), /up to date/)
  })

  it('repeats the warnings about ignored settings, which plan also has', async () => {
    const file = {
      report: { labels: { 'rollcall.schedule.cron': '0 3 1 * *' } },
      monthly: { labels: { 'rollcall.schedule': '0 3 1-7 * sun' } },
    }
    const facts = ['rollcall.schedule.cron', '+sun'] as const
    assertMentions(await bench.apply(file), ...facts)
    assertMentions(await expectShortcut(), 'up to date', ...facts)
    const { directory } = bench
    const local = { project: resolvedProject('shop', directory, file), directory, services: Object.keys(file) }
    await bench.run(async (cluster, open) => {
      const { warnings } = await previewProject(open(cluster), { ...local, isRolling: false, removesOrphans: false })
      assertMentions(warnings, ...facts)
      return 0
    })
  })

  it('accepts the unstarted container of a scheduled job', async () => {
    await bench.apply({
      ...site(),
      report: { labels: { 'rollcall.schedule': '@daily' }, volumes: ['./conf:/conf:ro'] },
    })
    assertMentions(await expectShortcut(), 'shop-report-1', 'up to date')
  })

  it('runs a migration again, and nothing else', async () => {
    await bench.apply({ ...site(), migrate: { exitStatus: 0, volumes: ['./conf:/conf:ro'] } })
    const helpers = () => fs.globSync(`${bench.directory}/../*-mounts-*`).length
    const before = helpers()
    bench.starts.length = 0
    await bench.expect(up)
    assert.deepEqual(
      [pendingSteps(bench.pending!), bench.starts, helpers()],
      [['containers (migrate)'], ['migrate'], before],
    )
  })

  it('needs as few sequential exchanges for 100 services on five hosts as for ten', async function () {
    this.timeout(300_000)
    for (const name of ['host4', 'host5']) {
      const engine = new EngineDouble(name, bench.clock)
      engine.images = new ImageStore(engine)
      ;(bench.engines as unknown as EngineDouble[]).push(engine)
      addStarter(bench, engine)
    }
    const counts: number[] = []
    for (const length of [10, 100]) {
      const entry = (at: number) => [
        `s${at}`,
        { host: `host${1 + (at % 5)}`, volumes: at < 10 ? ['./conf:/conf:ro'] : [] },
      ]
      await bench.apply(Object.fromEntries(Array.from({ length }, (_, at) => entry(at))))
      counts.push(await countExchanges(() => bench.expect(up)))
    }
    assert.equal(counts[1], counts[0])
    // The bench reads the list of hosts. A real command also checks its logins, chooses an agent, and may read the hosts' tunnels.
    assert.ok(counts[0]! > 0 && counts[0]! + 3 <= 8, `${counts}`)
  })
})

/** Holds all requests until the plugin can send no other request, and counts these rounds. */
async function countExchanges(work: () => Promise<unknown>): Promise<number> {
  let [count, round] = [0, undefined as Promise<void> | undefined]
  const endRound = async (): Promise<void> => {
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate)
    ;[count, round] = [count + 1, undefined]
  }
  const servers = [bench.agent, ...bench.engines]
  bench.usesSockets = false
  for (const server of servers) server.delay = () => (round ??= endRound())
  await work()
  for (const server of servers) server.delay = undefined
  return count
}

describe('an up after a change', () => {
  useSite()
  const container = (service: string) => bench.find(service)!.container
  const changes: Record<string, [step: string, change: () => unknown]> = {
    'another image': ['containers', () => Object.assign(bench.file.db!, { image: 'db:2' })],
    'a new setting': ['backups', () => Object.assign(bench, { settings: { backup: '1h' } })],
    'an edit of the same size': ['files', () => fs.writeFileSync(`${bench.directory}/conf/file`, 'two')],
    'a new file in a writable mount': ['files', () => fs.writeFileSync(`${bench.directory}/uploads/logo`, '')],
    'an edit on a host': ['files', () => bench.writeFile('front', '/conf/file', 'two')],
    'a removal on a host': ['files', () => fs.rmSync(bench.pathOf('front', '/conf'), { recursive: true })],
    'a refused up': [
      'containers',
      () => bench.apply({ db: { host: 'host9' } }, 1).then(() => Object.assign(bench, { file: site() })),
    ],
    'a crash': ['containers (db)', () => container('db').exit(1)],
    'a removed container': [
      'containers (db)',
      () => bench.engines[0].containers.splice(bench.engines[0].containers.indexOf(container('db')), 1),
    ],
    'a move': ['containers', () => bench.expect('move --yes shop web host3')],
    'a drained host': ['revision', () => bench.agent.put('rollcall/deploy/drained/host3', 'now')],
    'deleted revisions': ['revision', () => bench.agent.client.kv.delete('rollcall/deploy/revisions/shop')],
    'a damaged cache': [
      'containers',
      () => fs.writeFileSync(fs.globSync(`${process.env.DOCKER_CONFIG}/rollcall/*`)[0]!, '{"'),
    ],
    'another Compose': [
      'containers',
      () => fs.mkdirSync(`${process.env.DOCKER_CONFIG}/cli-plugins/docker-compose`, { recursive: true }),
    ],
    'a rollback of files': [
      'files',
      async () => {
        fs.writeFileSync(`${bench.directory}/conf/file`, 'two')
        await bench.expect(up)
        await bench.expect('rollback --yes shop')
      },
    ],
  }

  for (const [title, [step, change]] of Object.entries(changes))
    it(`notices ${title}, and leaves nothing for the next up`, async () => {
      await bench.apply(site())
      await change()
      await bench.expect(up)
      assertMentions(pendingSteps(bench.pending!).join(' '), step)
      assert.equal(bench.readFile('front', '/conf/file'), fs.readFileSync(`${bench.directory}/conf/file`, 'utf8'))
      await expectShortcut()
    })

  const doubts: Record<string, () => unknown> = {
    'a host has no starter': () => bench.engines.map((engine) => engine.find('starter')!.exit(0)),
    'the project has changed while Compose ran': () => Object.assign(bench.editsDuringUp, { services: [] }),
    'a service always pulls': () => Object.assign(bench.file.db!, { keys: { pull_policy: 'always' } }),
    'no revision could be stored': () => Object.assign(bench.engines[0], { failing: /\/tag$/ }),
  }

  for (const [title, cause] of Object.entries(doubts))
    it(`takes no shortcut if ${title}`, async () => {
      bench.file = site()
      cause()
      for (const _ of [1, 2]) await bench.expect(up)
      assert.notDeepEqual(pendingSteps(bench.pending!), [])
    })
})

describe('the history of a checkout', () => {
  useSite()

  it('shows the commit, uncommitted changes, and the IDs of a rebuilt image', async () => {
    const git = (...args: string[]) =>
      `${spawnSync('git', ['-C', bench.directory, '-c', 'user.name=A', '-c', 'user.email=a@example.com', ...args]).stdout}`.trim()
    const id = () => bench.find('db')!.container.ImageID.slice(7, 19)
    for (const args of [['init'], ['add', '.'], ['commit', '-m', 'Café <b>']]) git(...args)
    bench.commit = await commitOf(bench.directory)
    await bench.apply(site())
    const before = id()
    await bench.command(
      async (client) => {
        await client.call('POST', '/images/create?fromImage=db&tag=2')
        await client.call('POST', '/images/db:2/tag?repo=db&tag=1')
      },
      { isAnnounced: false },
    )
    fs.writeFileSync(`${bench.directory}/conf/file`, 'two')
    // The double of Compose compares no images.
    bench.file.db!.labels = { changed: 'yes' }
    await bench.expect(up)
    const commit = `commit ${git('rev-parse', '--short', 'HEAD')} Café <b>`
    assert.equal(bench.pending!.images, true)
    assertMentions(
      await bench.expect('history shop'),
      `${commit}\n`,
      `${commit} (with uncommitted changes)`,
      `${before} -> ${id()}`,
    )
  })
})
