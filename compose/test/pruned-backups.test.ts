/** Which repositories `prune` deletes, on doubles. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import type { ResticSnapshot } from 'rollcall-core/model/backups/snapshots'
import { saveImports } from 'rollcall-recovery/upkeep/imports'
import { saveKeepFor } from 'rollcall-recovery/upkeep/project-retention'
import { lockRepository } from 'rollcall-recovery/upkeep/repository-lock'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { UnitBench } from './unit-bench.ts'

const recordKey = 'rollcall/deploy/projects/shop'
const set = { project: 'shop', service: 'db', dataHost: '' }

describe('the backups in a prune', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
  })
  afterEach(() => bench.close())

  const files = () => bench.contextOf('host2').files
  const repository = (): string => `${files().repositories}/shop.db`
  const hasImage = (): boolean => bench.engines.some(({ images }) => images?.find('app:1'))

  async function backUp(volume = 'rows:/rows'): Promise<void> {
    await bench.apply({ db: { volumes: [volume], backup: '1h', host: 'host1' } })
    bench.writeFile('db', '/rows/file', 'row')
    await bench.expect('backup now shop')
  }
  async function assertKept(): Promise<string> {
    const output = await bench.expect('prune --yes --allow-data-loss')
    assert.ok(fs.existsSync(repository()), output)
    return output.replace(/^Deleted .*\n?/gm, '')
  }
  async function assertDeleted(): Promise<void> {
    const output = await bench.expect('prune --yes --allow-data-loss')
    assert.ok(!fs.existsSync(repository()), output)
  }
  /** Adds a copy of a snapshot with other tags. */
  function addSnapshot(edit: (tags: string[]) => string[]): void {
    const directory = `${repository()}/snapshots`
    const snapshot: ResticSnapshot = JSON.parse(fs.readFileSync(`${directory}/${fs.readdirSync(directory)[0]}`, 'utf8'))
    const id = 'f'.repeat(snapshot.id.length)
    fs.writeFileSync(`${directory}/${id}`, JSON.stringify({ ...snapshot, id, tags: edit(snapshot.tags!) }))
  }
  const inFormat1 = (tags: string[]): string[] =>
    tags.filter((tag) => /^(rollcall|epoch|new|revision|size)\b/.test(tag))

  for (const removal of ['compose down --volumes', 'forget shop', 'forget shop db'])
    it(`of an anonymous volume stay after down, with their image, until "${removal}"`, async () => {
      await backUp('/rows')
      await bench.expect('compose down')
      assertMentions(await assertKept(), 'shop.db', 'forget shop')
      assert.equal(hasImage(), true)
      await bench.expect(removal)
      await assertDeleted()
    })

  it('stay if the project has run again since its removal', async () => {
    await backUp('/rows')
    await bench.expect('compose down --volumes')
    await bench.expect('restore --yes shop')
    await bench.expect('compose down')
    await assertKept()
  })

  it('stay if forget has left the containers', async () => {
    await backUp('/rows')
    await bench.expect('forget shop')
    await bench.expect('compose down')
    await assertKept()
  })

  for (const volume of ['rows:/rows', './data:/rows'])
    it(`of ${volume} stay until a restore if their host is abandoned`, async () => {
      await backUp(volume)
      await bench.expect('compose down')
      bench.cutPower('host1')
      await bench.expect('abandon --yes host1')
      await assertKept()
      await bench.expect('restore --yes --host host2 shop')
      assert.equal(bench.readFile('db', '/rows/file'), 'row')
    })

  it('stay if the registry has returned to an earlier removal, or has lost the record', async () => {
    await backUp()
    await bench.expect('compose down --volumes')
    const earlier = (await bench.agent.client.kv.text(recordKey))!
    await backUp()
    await bench.expect('compose down')
    await bench.agent.client.kv.delete('rollcall/deploy/volumes/shop_rows')
    await bench.agent.put(recordKey, earlier)
    matchSnapshot(await assertKept())
    await bench.agent.client.kv.delete(recordKey)
    await assertKept()
    assert.equal(hasImage(), true)
  })

  const doubts: Record<string, () => void> = {
    'a backup of another cluster': () => addSnapshot((tags) => tags.map((tag) => tag.replace(/^cluster=/, '$&0'))),
    'a snapshot of another program': () => addSnapshot(() => []),
    'a backup of format 1 from an unknown epoch': () =>
      addSnapshot((tags) => inFormat1(tags).map((tag) => tag.replace(/^epoch=.*/, 'epoch=1'))),
    'another password': () => fs.writeFileSync(`${repository()}/password`, 'other'),
    'no configuration': () => fs.rmSync(`${repository()}/config`),
  }
  for (const [title, change] of Object.entries(doubts))
    it(`stay in a repository with ${title}`, async () => {
      await backUp()
      await bench.expect('compose down --volumes')
      change()
      matchSnapshot(await assertKept())
    })

  it('of format 1 are deleted if their epoch belongs to this cluster', async () => {
    await backUp()
    addSnapshot(inFormat1)
    await bench.expect('compose down --volumes')
    await assertDeleted()
  })

  it('are deleted although the same command has read them to find their images', async () => {
    await backUp()
    await bench.expect('compose down --volumes')
    bench.restic.intercept = (call) => call.startsWith('read') && assert.fail('the description is unreadable')
    await assertDeleted()
  })

  it('are deleted if only the record of their volume shows its removal', async () => {
    await backUp()
    await bench.expect('compose down --volumes')
    const { discardedBackups: _, ...record } = JSON.parse((await bench.agent.client.kv.text(recordKey))!)
    await bench.agent.put(recordKey, JSON.stringify(record))
    await assertDeleted()
  })

  it('are checked again when a reader has finished, and take their small files with them', async () => {
    await backUp()
    await bench.expect('compose down --volumes')
    saveImports(files(), set, [['id']])
    saveKeepFor(files(), 'shop', 1000)
    const lock = await lockRepository(files(), set, 'read')
    bench.intercept((request) => {
      if (request !== 'HELPER removeLeftover') return undefined
      addSnapshot((tags) => tags)
      lock.release()
      return undefined
    })
    assertMentions(await assertKept(), 'Skipped')
    bench.intercept(() => undefined)
    await assertDeleted()
    assert.deepEqual(files().namesIn('imports'), [])
    assert.deepEqual(files().namesIn('retention'), [])
  })

  it('of another cluster stay even if the plugin asks for their deletion', async () => {
    await backUp()
    await bench.expect('compose down --volumes')
    doubts['a backup of another cluster']!()
    const helper = bench.helperOn('host2')
    const search = { project: 'shop', paths: [], includesRepositories: true }
    const { ids } = await helper.call('surveyRepository', { kind: 'local' }, set)
    const isDeleted = await helper
      .call('removeLeftover', search, '/var/lib/rollcall-backups/shop.db', ids)
      .finally(() => helper.close())
    assert.equal(isDeleted, false)
  })
})
