/** How `x-rollcall.test-backups` is read and recorded, and how the commands show the results of `backup test`. */
import assert from 'node:assert/strict'
import { type BackupTest, backupTestsPrefix, parseBackupTests } from 'registry/backup-tests'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { retentionWarnings } from '../deploy/src/operations/projects/recorded-retention.ts'
import { resourcesOf } from '../deploy/src/resources/resources.ts'
import { resolvedProject } from './project-file.ts'
import { UnitBench } from './unit-bench.ts'

const day = 86_400_000
const up = 'compose up -d'
const credentials = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' }

describe('the value of test-backups', () => {
  const read = (value: unknown) => settingsOf({ name: 'shop', services: {}, 'x-rollcall': { 'test-backups': value } })

  it('is a duration, or off', () => {
    assert.equal(read('1w').testInterval, 7 * day)
    assert.equal(read('1 month').testInterval, 31 * day)
    for (const value of ['off', false]) assert.equal(read(value).testInterval, 'off')
  })

  it('is refused with advice otherwise', () => {
    const mistakes = ['1m', 7, '12h', 'weekly', true, null]
    for (const value of mistakes) assert.equal(read(value).testInterval, undefined)
    matchSnapshot(mistakes.flatMap((value) => read(value).faults))
  })
})

describe('the tests of backups', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.file = { db: { image: 'db:1', volumes: ['rows:/rows'] }, web: {} }
    Object.assign(process.env, credentials)
  })
  afterEach(() => {
    for (const name of Object.keys(credentials)) delete process.env[name]
    return bench.close()
  })

  function deploy(value: string | undefined, status = 0, backup = '1h'): Promise<string> {
    bench.settings = { backup, ...(value && { 'test-backups': value }) }
    return bench.expect(up, status)
  }
  const record = () => resourcesOf(bench.cluster()).records.project('shop')

  const key = `${backupTestsPrefix}shop`
  const checks = { commands: ['db'], healthy: [], running: ['web'] }
  const passed: BackupTest = {
    from: '',
    at: Date.UTC(2027, 2, 2),
    duration: 42_000,
    backupAt: 0,
    failure: '',
    ...checks,
  }
  const store = (...results: BackupTest[]) => bench.agent.client.kv.put(key, JSON.stringify({ format: 1, results }))

  it('are expected from the first deployment of the setting on, also if nothing else has changed', async () => {
    await deploy(undefined)
    const before = Date.now()
    await deploy('1w')
    const { interval, since } = (await record()).testBackups!
    assert.equal(interval, 7 * day)
    assert.ok(since >= before)
    bench.file.web = { image: 'app:2' }
    await deploy('2w')
    await bench.expect('rollback shop --yes')
    assert.deepEqual((await record()).testBackups, { interval: 14 * day, since })
  })

  it('stay expected until the setting or the backups are turned off', async () => {
    await deploy('1w')
    assertMentions(await deploy(undefined, 1), 'test-backups: 7d', 'test-backups: off', 'overdue backup test')
    await deploy('off')
    assert.equal((await record()).testBackups, undefined)
    await deploy('1w')
    await deploy(undefined, 0, 'off')
    assert.equal((await record()).testBackups, undefined)
  })

  it('cause a warning of plan and up in a project without backups', async () => {
    const output = await deploy('1w', 0, 'off')
    const project = { ...resolvedProject('shop', bench.directory, bench.file), 'x-rollcall': bench.settings }
    const warnings = retentionWarnings(await record(), { project, directory: bench.directory })
    matchSnapshot(warnings)
    assertMentions(output, warnings[0]!)
    assert.equal((await record()).testBackups, undefined)
  })

  it('are shown by backup ls', async () => {
    await deploy(undefined)
    await bench.expect('backup now shop')
    await store(passed)
    for (const line of ['backup ls', 'backup ls shop'])
      assertMentions(await bench.expect(line), 'passed at 2027-03-02', '42 seconds', 'the test command of db')
  })

  it('are forgotten with their target', async () => {
    const [kept, removed] = ['s3:s3.invalid/kept', 's3:s3.invalid/removed']
    await deploy(undefined)
    for (const url of [kept, removed]) await bench.expect(`backup target ${url}`)
    await store({ ...passed, from: removed, failure: 'damaged' }, { ...passed, from: kept }, passed)
    await bench.expect(`backup target --remove ${removed}`)
    const results = parseBackupTests((await bench.agent.client.kv.text(key)) ?? '')
    assert.deepEqual(
      results.map(({ from }) => from),
      [kept, ''],
    )
  })
})
