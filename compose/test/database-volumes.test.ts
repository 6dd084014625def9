/** Databases whose Compose file names no volume for their data. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { runCommand } from '../deploy/src/cli/commands/compose.ts'
import { parseComposeArguments } from '../deploy/src/cli/commands/compose-arguments.ts'
import { dataWarnings } from '../deploy/src/cli/commands/data-warnings.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { ProjectBench } from './project-bench.ts'
import { type ProjectFile, resolvedProject } from './project-file.ts'

describe('a database', function () {
  this.timeout(60_000)
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  async function statusWarnings(): Promise<string[]> {
    let texts: string[] = []
    const projects = [{ Name: 'shop', Services: [] }] as unknown as Parameters<typeof dataWarnings>[1]
    await bench.run(async (cluster, open) => {
      texts = (await dataWarnings(open(cluster), projects)).map(({ Text }) => Text)
      return 0
    })
    return texts
  }

  describe('that saves outside every mount', () => {
    const uncoveredIn = (output: string): string[] => output.match(/no backup covers.*/g) ?? []

    async function planWarnings(file: ProjectFile): Promise<string[]> {
      const project = { ...resolvedProject('shop', bench.directory, file), 'x-rollcall': bench.settings }
      const local = {
        project,
        directory: bench.directory,
        services: Object.keys(file),
        isRolling: false,
        removesOrphans: false,
      }
      let texts: string[] = []
      await bench.run(async (cluster, open) => {
        texts = (await previewProject(open(cluster), local)).warnings
        return 0
      })
      return uncoveredIn(texts.join('\n'))
    }

    it('is reported by `plan`, `up` and `status` in a project with failover, until it has the advised volume', async () => {
      bench.settings = { failover: true }
      const file = { queue: { image: 'redis:8' } }
      const planned = await planWarnings(file)
      matchSnapshot(planned)
      assert.deepEqual(uncoveredIn(await bench.apply(file)), planned)
      assert.deepEqual(await statusWarnings(), planned)

      const advised = { queue: { ...file.queue, volumes: [/"(\S+:\/data)"/.exec(`${planned}`)?.[1] ?? ''] } }
      assert.deepEqual(await planWarnings(advised), [])
      assert.deepEqual(uncoveredIn(await bench.apply(advised)), [])
      assert.deepEqual(await statusWarnings(), [])
    })

    it('is reported only if the project has backups, and the service does not turn them off', async () => {
      const queue = { image: 'valkey:9' }
      const db = { volumes: ['rows:/rows'], backup: '1h' }
      assert.deepEqual(uncoveredIn(await bench.apply({ queue })), [])
      assertMentions(uncoveredIn(await bench.apply({ queue, db })), 'queue-data:/data')
      assert.deepEqual(uncoveredIn(await bench.apply({ queue: { ...queue, backup: 'off' }, db })), [])
    })

    it('is not reported if its image declares a volume there', async () => {
      bench.settings = { failover: true }
      assert.deepEqual(await planWarnings({ queue: { image: 'redis:7-alpine' } }), [])
    })
  })

  describe('with an anonymous volume', () => {
    const target = '/var/lib/postgresql/data'
    const db = { image: 'postgres:17', volumes: [target] }

    async function deployWithData(): Promise<string> {
      await bench.apply({ db, web: { volumes: ['/cache'] } })
      bench.writeFile('db', `${target}/PG_VERSION`, '17')
      bench.writeFile('web', '/cache/file', 'page')
      return bench.find('db')?.container.Mounts[0]?.Name ?? ''
    }

    it('keeps running after `down` without a terminal', async () => {
      const volume = await deployWithData()
      matchSnapshot((await bench.expect('compose down', 1)).replaceAll(volume, 'ID'))
      assert.equal(bench.stateOf('db'), 'postgres:17 running')
      assert.equal(bench.stateOf('web'), 'app:1 running')
    })

    it("also keeps running if `down` has only the project's name", async () => {
      await deployWithData()
      const command = { parsed: parseComposeArguments(['-p', 'shop', 'down']), input: undefined, local: undefined }
      const down = bench.command((_client, _context, proxy) =>
        runCommand(proxy, command, () => assert.fail('Compose ran')),
      )
      await assert.rejects(down, mentioning('db', 'anonymous volume'))
    })

    it('can be removed as advised, and `status` then names the volume', async () => {
      const volume = await deployWithData()
      await bench.expect('compose stop db')
      await bench.expect('compose rm --stop --force db')
      await bench.expect('compose down')
      await bench.apply(bench.file)
      assertMentions(await statusWarnings(), volume, 'host1')
    })

    it('keeps its data in the advised volume', async () => {
      await deployWithData()
      await bench.expect('compose stop db')
      const { Mountpoint } = bench.engineOf('host1').createVolume({ Name: 'shop_db-data' })
      fs.cpSync(bench.pathOf('db', target), bench.rootOf('host1') + Mountpoint, { recursive: true })
      await bench.apply({ ...bench.file, db: { ...db, volumes: [`db-data:${target}`] } })
      await bench.expect('compose down')
      await bench.apply(bench.file)
      assert.equal(bench.readFile('db', `${target}/PG_VERSION`), '17')
    })

    it('does not delay `down` if a label says that the data needs no backup', async () => {
      const volume = await deployWithData()
      Object.assign(bench.find('db')!.container.Labels, { 'rollcall.backup': 'off' })
      await bench.expect('compose down')
      await bench.apply(bench.file)
      assertMentions(await statusWarnings(), volume)
    })

    it('does not delay `down` if the volume is empty, or `down --volumes`', async () => {
      await bench.apply({ db })
      await bench.expect('compose down')
      await deployWithData()
      await bench.expect('compose down --volumes')
      assert.deepEqual(await statusWarnings(), [])
    })
  })
})
