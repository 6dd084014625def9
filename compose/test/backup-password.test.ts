/** `backup password --replace`. `slow/reencryption.test.ts` runs the real restic. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { basename, dirname } from 'node:path'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { status } from '../deploy/src/cli/commands/status.ts'
import { rotateRecoveryKeys } from '../deploy/src/operations/access/recovery-keys.ts'
import { target } from './project-bench.ts'
import { site, UnitBench } from './unit-bench.ts'

const day = 86_400_000
const earlier = 'the saved password'
const replace = 'backup password --replace --yes'
const database = { db: { host: 'host1', backup: '1d', volumes: ['rows:/rows'] } }

describe('the replacement of the backup password', function () {
  this.timeout(90_000)
  let bench: UnitBench
  /** The passwords that the commands have written to standard output. */
  let shown: string[]
  const { write } = process.stdout
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
    shown = []
    process.stdout.write = (...args: unknown[]) => {
      const [text = ''] = args.map(String)
      return /^([0-9a-f]{48}\n$|STORED ON)/.test(text)
        ? shown.push(text.trim()) > 0
        : Reflect.apply(write, process.stdout, args)
    }
  })
  afterEach(() => {
    process.stdout.write = write
    bench.close()
  })

  const settingsOn = (host: string) => bench.contextOf(host).files.settings()!
  const directoryAt = (url: string): string => `${bench.world.targets}/${encodeURIComponent(`${url}/shop.db`)}`
  const passwordIn = (directory: string): string => fs.readFileSync(`${directory}/password`, 'utf8')
  const countIn = (directory: string): number => fs.readdirSync(`${directory}/snapshots`).length
  /** By the name of the repository. */
  function passwordsOn(host: string): Record<string, string> {
    const { repositories } = bench.contextOf(host).files
    return Object.fromEntries(fs.readdirSync(repositories).map((name) => [name, passwordIn(`${repositories}/${name}`)]))
  }
  const statusText = (): Promise<string> => bench.runCommand(status, []).then(() => bench.log.join('\n'))

  /** @returns the time of the backup, as `--at` takes it */
  async function backUp(content: string): Promise<string> {
    bench.writeFile('db', '/rows/file', content)
    await bench.expect('backup now shop')
    return timeText(bench.time)
  }

  async function deploy(): Promise<string> {
    await bench.expect(`backup target ${target}`)
    await bench.apply(database)
    return backUp('before')
  }

  it('puts new backups only into repositories with the shown password', async () => {
    await deploy()
    matchSnapshot((await bench.expect(replace)).replaceAll(/\d{4}-\S+Z/g, 'TIME').replaceAll(/\d+\.\d\d s/g, 'PAUSE'))
    const [password] = shown
    for (const host of ['host1', 'host2', 'host3']) assert.equal(settingsOn(host).password, password)
    assert.deepEqual(passwordsOn('host2'), { 'shop.db': password })
    assert.equal(passwordIn(directoryAt(`${target}/password-2`)), password)
    assert.equal(countIn(directoryAt(`${target}/password-2`)), 1)
    assert.equal(passwordIn(directoryAt(target)), earlier)
    assert.equal(countIn(directoryAt(target)), 1)

    await bench.expect('backup password --all')
    assert.deepEqual(
      shown[1]?.split('\n').map((row) => row.split(/ {2,}/)),
      [
        ['STORED ON', 'PASSWORD'],
        ['the hosts', password],
        [`${target}/password-2`, password],
        [target, earlier],
      ],
    )
  })

  it('keeps the earlier backups restorable from the receiver and from the target', async () => {
    const at = await deploy()
    bench.writeFile('db', '/rows/file', 'after')
    await bench.expect(replace)
    assertMentions(await bench.expect('backup ls shop'), at, `host2, ${target}\n`, `host2, ${target}/password-2\n`)
    await bench.expect(`restore --yes --at ${at} shop`)
    assert.equal(bench.readFile('db', '/rows/file'), 'before')

    bench.writeFile('db', '/rows/file', 'after')
    bench.cutPower('host2')
    await bench.type(`restore --yes --at ${at} shop`)
    assert.equal(bench.readFile('db', '/rows/file'), 'before')
  })

  it('rolls back with the data from before the replacement', async () => {
    await deploy()
    await bench.apply({ db: { ...database.db, image: 'db:2' } })
    bench.writeFile('db', '/rows/file', 'migrated')
    await bench.expect(replace)
    await bench.expect('rollback --with-data --yes shop')
    assert.equal(bench.readFile('db', '/rows/file'), 'before')
  })

  for (const failing of [['reencrypt', 'backUpNow'], ['backUpNow']])
    it(`takes over from an earlier backup if the command fails from ${failing[0]} on`, async () => {
      bench.settings = { failover: true, 'takeover-after': '1h' }
      bench.mirrorLinks.byteLimit = 0
      await bench.apply(site())
      bench.store('saved')
      await bench.expect('backup now shop')
      await bench.pass(5)
      bench.store('later')
      bench.intercept((request) => (failing.includes(request.replace('HELPER ', '')) ? 'refused' : undefined))
      await bench.expect(replace, 1)
      bench.intercept(() => undefined)
      bench.cutPower('host1')
      assertMentions(await bench.during(bench.expect('failover --yes shop')), 'Use the backup from')
      assert.equal(bench.stored, 'saved saved')
    })

  it('lets the earlier backups at the target expire, or deletes them', async () => {
    const at = await deploy()
    await bench.advance(day)
    await bench.advance(day)
    await bench.expect(replace)
    await bench.expect(`backup rm --yes --from ${target} --at ${at} shop`)
    assert.equal(countIn(directoryAt(target)), 2)
    for (let days = 1; days <= 45; days++) {
      await bench.advance(day)
      if (days === 25) assert.notEqual(countIn(directoryAt(target)), 0)
    }
    assert.equal(countIn(directoryAt(target)), 0)
  })

  it('continues with the same password after a lost response at any point', async () => {
    await deploy()
    for (let limit = 1, hasFailed = true; hasFailed; limit += 2) {
      const before = settingsOn('host1').password
      let calls = 0
      shown.length = 0
      bench.intercept((request) =>
        /^HELPER/.test(request) && ++calls >= limit ? (calls > limit ? 'refused' : 'lost') : undefined,
      )
      await bench.type(replace)
      bench.intercept(() => undefined)
      hasFailed = calls >= limit && !bench.log.includes('The backup password is replaced.')
      const isStored = JSON.stringify(settingsOn('host1')).includes(shown[0] ?? 'no password')
      if (hasFailed) await bench.expect(replace)
      const password = (isStored ? shown[0] : shown.at(-1))!
      assert.notEqual(password, before)
      assert.equal(shown.at(-1), password)
      for (const host of ['host1', 'host2', 'host3']) assert.equal(settingsOn(host).password, password)
      assert.deepEqual(passwordsOn('host2'), { 'shop.db': password })
    }
  })

  it('names a host that was down in the status, until that host is done', async () => {
    await deploy()
    bench.cutPower('host2')
    await bench.expect(replace, 1)
    assertMentions(await statusText(), 'host2 may still use the earlier backup password')
    await bench.boot('host2')
    await backUp('meanwhile')
    assert.equal(settingsOn('host2').password, shown[0])

    await bench.expect('backup password --replace')
    assert.equal(shown[1], shown[0])
    assert.deepEqual(passwordsOn('host2'), { 'shop.db': shown[0] })
    assert.doesNotMatch(await statusText(), /password/)
  })

  it('asks for another replacement if the secrets were rotated since the password was chosen', async () => {
    await deploy()
    bench.cutPower('host2')
    await bench.expect(replace, 1)
    await bench.boot('host2')
    await bench.runCommand((_cluster, _args, resources) => rotateRecoveryKeys(resources!, 1).then(() => 0), [])
    assertMentions(await bench.expect(replace, 1), 'access rotate')
    await bench.expect(replace)
    assert.notEqual(settingsOn('host1').password, shown[0])
  })

  it('lets a receiver copy a repository that the command has not reached', async () => {
    await deploy()
    bench.intercept((request) => (request === 'HELPER reencrypt' ? 'refused' : undefined))
    await bench.expect(replace, 1)
    assert.deepEqual(passwordsOn('host2'), { 'shop.db': earlier })
    await bench.processes.get('host2')!.worker.reencrypt()
    assert.deepEqual(passwordsOn('host2'), { 'shop.db': shown[0] })
  })

  it('never returns a host to the earlier password', async () => {
    await deploy()
    const outdated = settingsOn('host1')
    await bench.expect(replace)
    const helper = bench.helperOn('host1')
    await helper.call('writeSettings', outdated).finally(() => helper.close())
    assert.equal(settingsOn('host1').password, shown[0])
  })

  it('shows no password if it refuses', async () => {
    const refusals = [await bench.expect(replace, 1)]
    await deploy()
    for (const line of ['--replace', '--replace --all', '--yes', '--replace --yes secret'])
      refusals.push(await bench.expect(`backup password ${line}`, 1))
    bench.space.host2 = 0
    refusals.push(await bench.expect(replace, 1))
    const cluster = bench.cluster.bind(bench)
    bench.cluster = () => {
      const opened = cluster()
      Object.assign(opened.hosts.all[2]!, { release: '0.9.0' })
      return opened
    }
    refusals.push(await bench.expect(replace, 1))
    matchSnapshot(refusals)
    assert.deepEqual(shown, [])
    assert.equal(settingsOn('host1').password, earlier)
  })

  it('keeps the earlier password in force while a target fails', async () => {
    await deploy()
    bench.restic.intercept = (call) => call.includes('password-2') && Promise.reject(new Error('access denied'))
    assertMentions(await bench.expect(replace, 1), target, 'access denied')
    assertMentions(await statusText(), 'may still use the earlier backup password')
    await backUp('meanwhile')
    assert.equal(countIn(directoryAt(target)), 2)
    bench.restic.intercept = () => undefined
    await bench.expect(replace)
    assert.equal(settingsOn('host1').password, shown[0])
  })

  describe('and a later "backup target"', () => {
    const directories = (): string[] =>
      fs.globSync(`${bench.world.targets}/*shop.db/password`).map((path) => decodeURIComponent(basename(dirname(path))))

    for (const url of [target, `${target}/password-2`])
      it(`gives all directories the new credentials, if it names ${url}`, async () => {
        await deploy()
        await bench.expect(replace)
        process.env.AWS_ACCESS_KEY_ID = 'new id'
        await bench.expect(`backup target ${url}`)
        await backUp('after')
        assert.deepEqual(settingsOn('host1').targets, [
          {
            url: target,
            password: shown[0],
            environment: { AWS_ACCESS_KEY_ID: 'new id', AWS_SECRET_ACCESS_KEY: 'key' },
            earlierDirectories: [{ password: earlier }],
          },
        ])
        assert.equal(countIn(directoryAt(target)), 1)
      })

    it('begins a new directory at a target that has missed the replacement', async () => {
      await deploy()
      await bench.expect(`backup target --remove ${target}`)
      await bench.expect(replace)
      await bench.expect(`backup target ${target}`)
      await bench.expect(`backup target ${target}-2`)
      await backUp('after')
      assert.deepEqual(directories().sort(), [
        `${target}-2/shop.db`,
        `${target}/password-2/shop.db`,
        `${target}/shop.db`,
      ])
      assert.equal(passwordIn(directoryAt(`${target}/password-2`)), shown[0])
      assert.equal(passwordIn(directoryAt(`${target}-2`)), shown[0])
      assert.equal(countIn(directoryAt(target)), 1)
    })

    it('finds the directories in a new cluster', async () => {
      const at = await deploy()
      bench.writeFile('db', '/rows/file', 'after')
      await bench.expect(replace)
      const next = new UnitBench(bench.world)
      try {
        assertMentions(
          await next.expect(`backup target ${target}`, 1),
          `${target}/password-2`,
          'ROLLCALL_BACKUP_PASSWORD',
        )
        assertMentions(
          await next.expect(`backup target --read-only ${target}`),
          `the newer backups at ${target}/password-2`,
        )
        await next.expect(`backup target --remove ${target}`)

        process.env.ROLLCALL_BACKUP_PASSWORD = shown[0]
        await next.expect(`backup target ${target}`)
        await next.expect('restore --yes shop')
        assert.equal(next.readFile('db', '/rows/file'), 'after')
        await next.expect(`restore --yes --at ${at} shop`)
        assert.equal(next.readFile('db', '/rows/file'), 'before')
      } finally {
        next.close()
      }
    })

    it('adds the earlier password in a second run', async () => {
      const at = await deploy()
      await bench.expect(replace)
      const next = new UnitBench(bench.world)
      try {
        process.env.ROLLCALL_BACKUP_PASSWORD = shown[0]
        assertMentions(await next.expect(`backup target ${target}`), `the earlier backups at ${target} have another`)
        process.env.ROLLCALL_BACKUP_PASSWORD = earlier
        await next.expect(`backup target ${target}`)
        assertMentions(await next.expect('backup ls shop'), at, `${target}/password-2`)
      } finally {
        next.close()
      }
    })
  })
})
