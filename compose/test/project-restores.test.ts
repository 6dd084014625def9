/** Which data and which image a restore brings back after the project has changed. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { assertMentions } from '../../test/mentions.ts'
import { advisedCommands, offeredTimes } from './advice.ts'
import { put } from './file-site.ts'
import { ProjectBench } from './project-bench.ts'
import type { ProjectFile, ServiceEntry } from './project-file.ts'

const [minute, day] = [60_000, 86_400_000]
const db: ServiceEntry = { image: 'db:1', backup: '1h', volumes: ['data:/data'] }
const withDumps: ServiceEntry = { ...db, volumes: ['data:/data', 'dumps:/dumps'] }

describe('the data of a project', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  const write = (content: string, service = 'db') => bench.writeFile(service, '/data/rows', content)
  const rows = (service = 'db') => bench.readFile(service, '/data/rows')
  /** The backup of `db` has "saved", and its volume has "later". */
  async function prepare(file: ProjectFile = { db }): Promise<void> {
    await bench.apply(file)
    write('saved')
    await bench.expect('backup now shop')
    write('later')
  }
  function loseHost(): string {
    const { host } = bench.find('db')!
    bench.cutPower(host)
    return host
  }
  const withMigration = (version: number, exitStatus: number): ProjectFile => ({
    db: { ...db, image: `db:${version}` },
    migrate: { image: `app:${version}`, exitStatus, dependencies: ['db'] },
    web: { image: `app:${version}`, dependencies: ['migrate'] },
  })

  it('counts as replaced if the service gets another volume on another host', async () => {
    await prepare({ db: { ...db, host: 'host2' } })
    await bench.apply({ db: { ...db, host: 'host3', volumes: ['other:/data'] } })
    await bench.expect('backup now shop')
    assert.equal(offeredTimes(await bench.expect('restore --yes shop', 1)).length, 2)
  })

  describe('in a restore', () => {
    it('is from one moment, although two services have written it', async () => {
      await bench.apply({ db: { ...db, host: 'host2' }, web: { ...db, host: 'host2', volumes: ['uploads:/data'] } })
      const isThawed = (service: string) =>
        fs.readFileSync(bench.freezerOf('host2', bench.find(service)!.container), 'utf8').trim() === 'THAWED'
      let row = 0
      const writer = setInterval(() => {
        row++
        for (const service of ['web', 'db'].filter(isThawed)) write(`${row}`, service)
      }, 1)
      await bench.advance(minute).finally(() => clearInterval(writer))
      for (const service of ['db', 'web']) write('later', service)
      await bench.expect('restore --yes shop')
      assert.ok(Number(rows()) > 0)
      assert.equal(rows('web'), rows())
    })

    it('is from the newest backup of a shared volume, whichever service made it', async () => {
      await prepare({ db: { ...db, backup: '1d' }, web: { backup: '1h', volumes: ['data:/srv/media'] } })
      await bench.expect('backup now shop web')
      await bench.expect(`abandon --yes --restore ${loseHost()}`)
      assert.deepEqual([rows(), bench.readFile('web', '/srv/media/rows')], ['later', 'later'])
    })

    it('is from its own backup inside another mount, unless the plan says that it goes back further', async () => {
      put(bench.directory, { code: 'deployed' })
      await prepare({ web: { backup: '1d', volumes: ['.:/app'] }, db: { ...db, volumes: ['./pgdata:/data'] } })
      await bench.expect('backup now shop db')
      write('damaged')
      bench.writeFile('web', '/app/code', 'damaged')
      await bench.expect('restore --yes shop')
      assert.deepEqual([rows(), bench.readFile('web', '/app/code')], ['later', 'deployed'])
      assertMentions(await bench.expect('restore --yes shop web'), /pgdata/)
      assert.equal(rows(), 'saved')
    })

    it('is named in the plan if it lies inside another mount, and has neither a backup nor a container', async () => {
      await prepare({ web: { backup: '1d', volumes: ['./site:/app'] }, db: { volumes: ['./site/pgdata:/data'] } })
      await bench.expect('compose down')
      assertMentions(await bench.expect('restore --yes shop'), /Return .*pgdata/)
      assert.equal(rows(), 'saved')
    })

    it('outlasts the name of its service', async () => {
      await prepare()
      const [time] = /\S+\dZ/.exec(await bench.expect('backup ls shop'))!
      await bench.apply({ postgres: db })
      await bench.expect(`restore --yes shop postgres --at ${time}`)
      assert.deepEqual(
        [rows('postgres'), bench.stateOf('postgres'), bench.stateOf('db')],
        ['saved', 'db:1 running', 'missing'],
      )
    })

    it('needs --at once the empty replacement of a volume has a backup', async () => {
      await prepare()
      write('saved')
      const output = await bench.apply({ db: { ...db, volumes: ['pgdata:/data'] } })
      await bench.expect('backup now shop')
      const times = offeredTimes(await bench.expect('restore --yes shop db', 1))
      await bench.expect(`restore --yes shop db --at ${times[0]}`)
      assert.deepEqual([rows(), times.length], ['saved', 2])
      assertMentions(output, 'shop_data')
    })

    it('includes a volume a minute after it was added', async () => {
      await prepare()
      await bench.apply({ db: withDumps })
      bench.writeFile('db', '/dumps/dump', 'dump')
      await bench.advance(minute)
      loseHost()
      await bench.expect('restore --yes shop db')
      assert.deepEqual([rows(), bench.readFile('db', '/dumps/dump')], ['later', 'dump'])
    })

    for (const command of ['restore --yes shop db', 'abandon --yes --restore HOST'])
      it(`lacks only the volume that no backup has, with ${command}`, async () => {
        await prepare()
        write('saved')
        await bench.apply({ db: withDumps })
        assertMentions(await bench.expect(command.replace('HOST', loseHost())), /shop_dumps.*empty/)
        assert.deepEqual(
          [rows(), bench.stateOf('db'), fs.readdirSync(bench.pathOf('db', '/dumps'))],
          ['saved', 'db:1 running', []],
        )
      })

    it('gets the image that wrote it on another host, also after a failed up', async () => {
      await bench.apply(withMigration(1, 0))
      await bench.apply(withMigration(2, 1), 1)
      write('converted')
      await bench.expect('backup now shop')
      await bench.expect('restore --yes shop db --host host3')
      assert.deepEqual([rows(), bench.stateOf('db'), bench.hostsOf('db')], ['converted', 'db:2 running', ['host3']])
    })

    it('keeps the running image in place, and the plan names both images', async () => {
      await prepare()
      await bench.apply({ db: { ...db, image: 'db:2' } })
      write('converted')
      assertMentions(await bench.expect('restore --yes shop db'), 'db:1', 'db:2')
      assert.deepEqual([rows(), bench.stateOf('db')], ['later', 'db:2 running'])
    })

    it('returns with secrets and read-only files after down and a prune, as up advises', async () => {
      put(bench.directory, { 'db.conf': 'settings', 'key.txt': 'key' })
      await prepare({ db: { ...db, volumes: ['data:/data', './db.conf:/db.conf:ro'], secrets: ['key.txt', 'token'] } })
      await bench.expect('compose down')
      bench.prune()
      const [advice = ''] = advisedCommands(await bench.expect('compose up -d', 1))
      assert.match(advice, /^restore/)
      await bench.expect(advice)
      const files = ['/db.conf', '/run/secrets/key.txt', '/run/secrets/token'].map((path) => bench.readFile('db', path))
      assert.deepEqual(
        [rows(), bench.stateOf('db'), files],
        ['saved', 'db:1 running', ['settings', 'key', 'value of token']],
      )
      await bench.expect('compose up -d')
      assert.equal(rows(), 'saved')
    })

    describe('after abandon, a backup of the other services, and down', () => {
      const web: ServiceEntry = { ...db, host: 'host3', volumes: ['uploads:/data'] }
      beforeEach(async () => {
        await prepare({ db: { ...db, host: 'host2' }, web })
        await bench.expect(`abandon --yes ${loseHost()}`)
      })
      async function restoreAfterDown(): Promise<void> {
        await bench.expect('backup now shop')
        await bench.expect('compose down')
        await bench.expect('restore --yes shop')
        assert.equal(bench.stateOf('web'), 'db:1 running')
      }

      it('includes the lost service', async () => {
        await restoreAfterDown()
        assert.equal(bench.stateOf('db'), 'db:1 running')
        assert.equal(rows(), 'saved')
      })

      it('leaves out a lost service that the project no longer has', async () => {
        await bench.apply({ web })
        await restoreAfterDown()
        assert.equal(bench.stateOf('db'), 'missing')
      })

      it('leaves out a lost service that has returned without backups', async () => {
        await bench.apply({ db: { image: 'db:1', volumes: ['data:/data'], backup: 'off' }, web })
        await restoreAfterDown()
        assert.equal(bench.stateOf('db'), 'missing')
      })
    })

    for (const host of ['host2', 'host3'])
      it(`on ${host} leaves previous data that the advised command deletes`, async () => {
        await prepare({ db: { ...db, host: 'host2', volumes: ['data:/data', './files:/files', '/srv/shop:/srv'] } })
        for (const path of ['/files/one', '/srv/one']) bench.writeFile('db', path, 'one')
        const previous = (): string[] => fs.globSync(`${bench.rootOf('host2')}/**/*.rollcall-moved-*`)
        assertMentions(
          await bench.expect(`restore --yes shop --host ${host}`),
          'on host2, run "docker rollcall prune shop"',
        )
        assert.equal(previous().length, 3)
        await bench.expect('prune shop --yes --allow-data-loss')
        assert.deepEqual(previous(), [])
        assert.equal(rows(), 'saved')
      })

    it('does not start a service that its user has stopped', async () => {
      await prepare()
      await bench.expect('compose stop db')
      await bench.expect('restore --yes shop db')
      assert.deepEqual([rows(), bench.stateOf('db')], ['saved', 'db:1 stopped'])
      await bench.expect(`abandon --yes --restore ${loseHost()}`)
      assert.deepEqual([rows(), bench.find('db')?.container.starts], ['saved', 0])
    })

    it('gets its service only after a dependency without data has started', async () => {
      await bench.apply({ redis: { host: 'host2' }, db: { ...db, host: 'host2' } })
      await prepare({ redis: {}, db: { ...db, dependencies: ['redis'] } })
      const starts: string[] = []
      bench.program = (service) => void starts.push(service)
      await bench.expect(`abandon --yes --restore ${loseHost()}`)
      assert.deepEqual([rows(), starts], ['saved', ['redis', 'db']])
    })

    it('is from the last backup, although an earlier backup has a future date', async () => {
      bench.clockErrors.host2 = 30 * day
      await prepare({ db: { ...db, host: 'host2' } })
      bench.clockErrors.host2 = 0
      await bench.expect('backup now shop')
      write('damaged')
      await bench.expect('restore --yes shop db')
      assert.equal(rows(), 'later')
    })
  })

  describe('in a rollback', () => {
    for (const [title, exitStatus, attempts] of [
      ['an up', 0, 1],
      ['a failed up', 1, 1],
      ['a failed up and its retry', 1, 2],
    ] as const)
      for (const hasLaterBackups of [false, true])
        it(`returns to its state before ${title}${hasLaterBackups ? ', despite backups during and after the migration' : ''}`, async () => {
          await prepare(withMigration(1, 0))
          bench.program = (service, container) => {
            if (service !== 'db') return
            if (bench.find('db')?.image === 'db:2') write('converted')
            else if (rows() === 'converted') container.exit(1)
          }
          if (hasLaterBackups) bench.beforeComposeExits = () => bench.advance(60 * minute)
          for (let attempt = 0; attempt < attempts; attempt++)
            await bench.apply(withMigration(2, exitStatus), exitStatus)
          if (hasLaterBackups) await bench.expect('backup now shop')
          assert.equal(rows(), 'converted')
          await bench.expect('rollback --yes --with-data shop')
          assert.deepEqual(
            [rows(), bench.stateOf('db'), bench.stateOf('web')],
            ['later', 'db:1 running', 'app:1 running'],
          )
        })

    it('is named in the plan if the service gets another volume', async () => {
      await bench.apply({ db: { volumes: ['old:/data'] } })
      write('outdated')
      await bench.apply({ db: { volumes: ['new:/data'] } })
      const output = await bench.expect('rollback --yes shop')
      assertMentions(output, 'shop_old', 'shop_new')
      assert.doesNotMatch(output, /with the current data/)
      assert.equal(rows(), 'outdated')
    })
  })
})
