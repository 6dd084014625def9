/** `backup test` passes only if the newest backup at the chosen place starts, and always deletes its clone. */
import assert from 'node:assert/strict'
import { type BackupTest, backupTestsPrefix, parseBackupTests } from 'registry/backup-tests'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { outputOf } from '../exec-double.ts'
import { target } from '../project-bench.ts'
import type { ShareBench } from '../share-bench.ts'
import { type CloneSite, shop, shown, useSite } from './clone-site.ts'

const command = 'check /rows/file'

describe('backup test', () => {
  let site: CloneSite
  let bench: ShareBench
  useSite((each) => {
    site = each
    bench = each.bench
  })
  beforeEach(async () => {
    await bench.expect(`backup target ${target}`)
    const labels = { 'rollcall.backup.test': command }
    await site.deploy({ ...shop, db: { ...shop.db, labels, keys: { healthcheck: { test: ['CMD', 'true'] } } } })
    await bench.expect('backup now shop')
    site.store('shop', 'later')
    for (const engine of bench.engines) {
      const readRows = (): string => site.read('shop-backup-test', 'db', '/rows/file') ?? ''
      engine.execute = () => `${outputOf({}, `found: ${readRows()}\n`)}`
    }
  })

  const results = async (): Promise<BackupTest[]> =>
    parseBackupTests((await bench.agent.client.kv.text(`${backupTestsPrefix}shop`)) ?? '')
  /** @returns the output */
  async function test(options = '', status = 0): Promise<string> {
    const output = await bench.expect(`backup test shop ${options}`.trim(), status)
    assert.deepEqual(await site.tracesOf(' shop-backup-test'), [])
    assert.deepEqual(await site.tracesOf('/shop-backup-test'), [])
    assert.equal(site.data('shop'), 'later later')
    return output
  }
  function damage(isDamaged: (place: string) => boolean, operation = 'download'): void {
    bench.restic.intercept = (call) =>
      call.startsWith(operation) && isDamaged(call) && Promise.reject(new Error('a pack is damaged'))
  }

  it('runs the command on the newest backup, and records what it has checked', async () => {
    matchSnapshot(shown(await test()))
    const [{ from, failure, commands, healthy, running }] = (await results()) as [BackupTest]
    assert.deepEqual(
      { from, failure, commands, healthy, running },
      { from: '', failure: '', commands: ['db'], healthy: ['db'], running: ['web'] },
    )
    const execs = bench.engines.flatMap((engine) => engine.execs)
    assert.deepEqual(
      execs.map((each) => `${each.container.name}: ${each.command.at(-1)}`),
      [`shop-backup-test-db-1: ${command}`],
    )
  })

  it('fails for a damaged copy on the hosts, although the further target is intact', async () => {
    damage((call) => !call.includes(target))
    assertMentions(await test('', 1), 'has failed its test', 'a pack is damaged')
    await test(`--from ${target}`)
    const failures = (await results()).map(({ from, failure }) => ({ from, hasFailed: failure !== '' }))
    assert.deepEqual(failures, [
      { from: target, hasFailed: false },
      { from: '', hasFailed: true },
    ])
  })

  it('fails with --from for a damaged target, although the hosts are intact', async () => {
    damage((call) => call.includes(target))
    assertMentions(await test(`--from ${target}/`, 1), target, 'a pack is damaged')
  })

  for (const operation of ['list', 'read'])
    it(`fails if restic cannot ${operation} a repository`, async () => {
      damage(() => true, operation)
      assertMentions(await test('', 1), 'a pack is damaged')
    })

  it('names a service with backups that the clone leaves out', async () => {
    const admin = { volumes: ['settings:/settings', '/var/run/docker.sock:/var/run/docker.sock'] }
    await bench.apply({ ...bench.file, admin })
    await bench.expect('backup now shop')
    assertMentions(await test(), 'not tested: admin')
  })

  it('fails if the place lacks a backup that its sender has reported', async () => {
    await bench.advance(60_000)
    await bench.expect('backup now shop')
    await bench.advance(5000)
    const list = bench.restic.list.bind(bench.restic)
    // restic skips a damaged snapshot with a warning.
    bench.restic.list = async (repository) =>
      (await list(repository)).sort((one, other) => one.time.localeCompare(other.time)).slice(0, -1)
    assertMentions(await test('', 1), 'cannot be read')
  })

  it('fails in a new cluster if the target lacks the database', async () => {
    await bench.agent.client.kv.delete('rollcall/deploy/projects/shop')
    const list = bench.restic.list.bind(bench.restic)
    bench.restic.list = async (repository) => (repository.url.includes('shop.db') ? [] : list(repository))
    assertMentions(await test(`--from ${target}`, 1), 'no backup has the data of db')
  })

  it('fails for a database that cannot start, until a later test passes', async () => {
    bench.program = (service, container) => void (service === 'db' && container.exit(1))
    await test('', 1)
    matchSnapshot((await results())[0]?.failure.replace(/host\d/, 'HOST'))
    bench.program = () => {}
    await test()
    assert.deepEqual(
      (await results()).map(({ failure }) => failure),
      [''],
    )
  })

  it("fails with the command's output, and records no output", async () => {
    for (const engine of bench.engines) engine.exitStatusOf = () => 3
    assertMentions(await test('', 1), 'status 3', 'found: saved')
    matchSnapshot((await results())[0]?.failure)
  })

  it("runs today's command on a backup from before that command", async () => {
    bench.requiresBackup = false
    bench.restic.intercept = (call) => call.startsWith('upload') && Promise.reject(new Error('the disk has failed'))
    await bench.apply({ ...bench.file, web: { ...shop.web, labels: { 'rollcall.backup.test': 'true' } } })
    await test()
    assert.deepEqual((await results())[0]?.commands.sort(), ['db', 'web'])
  })

  it("leaves a user's clone with its name alone", async () => {
    await bench.expect('clone shop shop-backup-test')
    assertMentions(await bench.expect('backup test shop', 1), 'compose -p shop-backup-test down -v')
    assert.deepEqual(site.running('shop-backup-test'), ['db', 'web'])
  })

  it('explains bad input, and records nothing', async () => {
    const errors: Record<string, string> = {}
    for (const line of ['backup test', 'backup test shop db', 'backup test shpo', 'backup test shop --from s3:other'])
      errors[line] = await bench.expect(line, 1)
    matchSnapshot(errors)
    assert.deepEqual(await site.tracesOf(backupTestsPrefix), [])
  })
})
