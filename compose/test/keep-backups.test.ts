/** How `x-rollcall.keep-backups` is read, how it reaches the hosts, and what `up` and `plan` say about it. */
import assert from 'node:assert/strict'
import { keepForText } from 'rollcall-core/model/backups/keep-backups'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { keepForOf } from 'rollcall-recovery/upkeep/project-retention'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { retentionWarnings } from '../deploy/src/operations/projects/recorded-retention.ts'
import { resourcesOf } from '../deploy/src/resources/resources.ts'
import { resolvedProject } from './project-file.ts'
import { UnitBench } from './unit-bench.ts'

const day = 86_400_000
const up = 'compose up -d'

describe('the value of keep-backups', () => {
  const read = (value: unknown) => settingsOf({ name: 'shop', services: {}, 'x-rollcall': { 'keep-backups': value } })

  it('has the usual spellings', () => {
    const spellings = {
      1: ['1d', '1 day', '24h'],
      84: ['12w', '12 Weeks', ' 12wk ', '"12w"'],
      90: ['90d', '90D', '90 days', '90\u00a0days'],
      183: ['6 months', '6mo', '0.5y'],
      366: ['1y', '1 year', '12 months'],
      3653: ['10y', '120 months'],
    }
    for (const [days, texts] of Object.entries(spellings))
      for (const text of texts) assert.equal(read(text).keepFor, Number(days) * day, text)
  })

  it('is refused with advice if it is ambiguous or out of range', () => {
    const mistakes = ['6m', '1M', 30, '12h', '11y', '0d', '-1d', '1y6m', '1,5y', 'forever', true, null, '', ['30d']]
    for (const value of mistakes) assert.equal(read(value).keepFor, undefined)
    matchSnapshot(mistakes.flatMap((value) => read(value).faults))
  })

  it('is shown in a form that can be written back', () => {
    for (let days = 1; days <= 3653; days++) assert.equal(read(keepForText(days * day)).keepFor, days * day)
    assert.deepEqual(
      [30, 183, 731].map((days) => keepForText(days * day)),
      ['30d', '6 months', '2y'],
    )
  })
})

describe('x-rollcall.keep-backups', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.file = { db: { image: 'db:1', volumes: ['rows:/rows'] }, web: {} }
  })
  afterEach(() => bench.close())

  function keep(value: string | undefined, others: object = { backup: '1h' }): void {
    bench.settings = { ...others, ...(value && { 'keep-backups': value }) }
  }
  const daysOn = (host: string): number => keepForOf(bench.contextOf(host).files, 'shop') / day
  const record = () => resourcesOf(bench.cluster()).records.project('shop')
  const receiver = async (): Promise<string> => Object.values((await record()).backups!)[0]!.receiver!.name
  const warnings = (output: string): string[] => output.split('\n').filter((line) => /keep-backups/.test(line))

  async function planned(): Promise<string[]> {
    const project = { ...resolvedProject('shop', bench.directory, bench.file), 'x-rollcall': bench.settings }
    const model = { project, directory: bench.directory, defaultBackup: settingsOf(project).backup }
    const found = retentionWarnings(await record(), model)
    return found.map((warning) => `Warning: ${warning}`)
  }

  it('reaches the owner, the standby and the spare, also if nothing else has changed', async () => {
    keep(undefined, { failover: true })
    await bench.expect(up)
    assert.equal((await record()).keepBackups, 30 * day)
    assertMentions(await bench.expect(up), 'up to date')
    keep('1y', { failover: true })
    assert.deepEqual(warnings(await bench.expect(up)), [])
    assert.deepEqual(['host1', 'host2', 'host3'].map(daysOn), [366, 366, 366])
  })

  it('is applied by a rolling up, and by the up of a service without data', async () => {
    keep('90d')
    await bench.expect(up)
    keep('100d')
    await bench.expect(`${up} web`)
    assert.equal(daysOn(await receiver()), 100)
    keep('50d')
    bench.isRolling = true
    bench.file.web = { image: 'app:2' }
    await bench.expect(up)
    assert.equal(daysOn(await receiver()), 50)
  })

  it('gets shorter with one warning, which plan has too', async () => {
    keep('1y')
    await bench.expect(up)
    keep('30d')
    const announced = await planned()
    matchSnapshot(announced)
    assert.deepEqual(warnings(await bench.expect(up)), announced)
    assert.equal(daysOn(await receiver()), 30)
    assert.deepEqual(warnings(await bench.expect(up)), [])
  })

  it('is not shortened by a refused or failed up, or when the backups are turned off', async () => {
    keep('1y')
    await bench.expect(up)
    const host = await receiver()
    keep('6m')
    assertMentions(await bench.expect(up, 1), '"6 months"')
    keep('7d')
    bench.file.db!.image = 'db:2'
    bench.beforeComposeExits = () => Promise.reject(new Error('Compose has crashed'))
    await bench.type(up).catch(() => {})
    assert.equal(bench.stateOf('db'), 'db:2 running')
    assert.equal(daysOn(host), 366)
    bench.beforeComposeExits = async () => {}
    keep(undefined, { backup: 'off' })
    assert.deepEqual(warnings(await bench.expect(up)), [])
    assert.equal(daysOn(host), 366)
  })

  it('outlasts a rollback, down and a restore', async () => {
    keep('7d')
    await bench.expect(up)
    keep('1y')
    bench.file.web = { image: 'app:2' }
    await bench.expect(up)
    await bench.expect('backup now shop')
    for (const line of ['rollback shop --yes', 'compose down', 'restore shop --yes']) {
      await bench.expect(line)
      assert.equal((await record()).keepBackups, 366 * day, line)
    }
    assert.equal(daysOn(await receiver()), 366)
  })

  it('warns in a project without backups', async () => {
    keep('1y', {})
    const announced = await planned()
    matchSnapshot(announced)
    assert.deepEqual(warnings(await bench.expect(up)), announced)
    assert.deepEqual(warnings(await bench.expect(up)), announced)
    assert.equal((await record()).keepBackups, undefined)
  })
})
