import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BackupFiles } from './backup-files.ts'

const day = 86_400_000
const noon = Date.UTC(2026, 10, 22, 12)
const owner = { datacenter: 'dc1', node: 'host1', cluster: 'e3c1a9d0-5b1f-4d3c-9a52-0c9f8a7b6d11' }

async function* pieces(...texts: string[]) {
  for (const text of texts) yield Buffer.from(text)
}
const accept = async (bytes: AsyncIterable<Uint8Array>) => {
  for await (const _ of bytes);
}

describe('files of backups', () => {
  let root: string
  let folder: string
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'rollcall-test-'))
    folder = join(root, 'new/backups')
  })
  afterEach(() => rmSync(root, { recursive: true }))

  it('are for their owner only, and have names that sort by time', async () => {
    const files = new BackupFiles(folder, owner)
    assert.deepEqual(await files.times(noon), [])
    await files.write(noon + day, pieces('b'), accept)
    await files.write(noon, pieces('a', 'a'), accept)
    assert.deepEqual(await files.times(noon + day), [noon, noon + day])
    const names = readdirSync(folder).sort()
    assert.deepEqual(names, [
      'rollcall-dc1-host1-20261122T120000Z-e3c1a9d0.snap',
      'rollcall-dc1-host1-20261123T120000Z-e3c1a9d0.snap',
    ])
    const [first = ''] = names
    assert.equal(readFileSync(join(folder, first), 'utf8'), 'aa')
    assert.equal(statSync(join(folder, first)).mode & 0o777, 0o600)
    assert.equal(statSync(folder).mode & 0o777, 0o700)
  })

  it('are there as a whole or not at all', async () => {
    const files = new BackupFiles(folder, owner)
    async function* broken() {
      yield Buffer.from('half')
      throw new Error('the state is gone')
    }
    await assert.rejects(files.write(noon, broken(), accept), /the state is gone/)
    const refuse = async () => {
      throw new Error('not readable')
    }
    await assert.rejects(files.write(noon, pieces('bad'), refuse), /not readable/)
    assert.deepEqual(readdirSync(folder), [])
  })

  it('do not meet those of another cluster whose hosts have the same names', async () => {
    const files = new BackupFiles(folder, owner)
    const others = new BackupFiles(folder, { ...owner, cluster: 'ffffffff-5b1f-4d3c-9a52-0c9f8a7b6d11' })
    async function* slow() {
      yield Buffer.from('of one')
      await others.write(noon, pieces('of the other'), accept)
      yield Buffer.from(' cluster')
    }
    await files.write(noon, slow(), accept)
    const texts = readdirSync(folder)
      .sort()
      .map((name) => readFileSync(join(folder, name), 'utf8'))
    assert.deepEqual(texts, ['of one cluster', 'of the other'])
  })

  it('from a time when the clock was ahead count as the oldest', async () => {
    const files = new BackupFiles(folder, owner)
    for (const at of [noon - day, noon + 300 * day, noon + 301 * day, noon]) await files.write(at, pieces('x'), accept)
    assert.deepEqual(await files.times(noon), [noon + 300 * day, noon + 301 * day, noon - day, noon])
    await files.prune(3, noon, [])
    assert.deepEqual(await files.times(noon), [noon + 301 * day, noon - day, noon])
  })

  it('are deleted when there are newer ones, and no file of another host, cluster or program', async () => {
    const files = new BackupFiles(folder, owner)
    for (let at = 0; at < 5; at++) await files.write(noon + at * day, pieces('x'), accept)
    const others = [
      'rollcall-dc1-host1-20200101T000000Z-ffffffff.snap',
      'rollcall-dc1-host2-20200101T000000Z-e3c1a9d0.snap',
      'rollcall-dc1-host1-20201301T000000Z-e3c1a9d0.snap',
      'rollcall-dc1-host1-20200101T000000Z-e3c1a9d0.snap.gpg',
      'before-upgrade.snap',
    ]
    for (const name of others) writeFileSync(join(folder, name), '')
    await files.prune(2, noon + 4 * day, ['host1', 'host2'])
    assert.deepEqual(await files.times(noon + 4 * day), [noon + 3 * day, noon + 4 * day])
    assert.deepEqual(
      others.filter((name) => !readdirSync(folder).includes(name)),
      [],
    )
  })

  it('of a host or datacenter that was renamed are deleted once there are enough newer ones', async () => {
    await new BackupFiles(folder, { ...owner, datacenter: 'old' }).write(noon, pieces('x'), accept)
    await new BackupFiles(folder, { ...owner, node: 'old-name' }).write(noon + day, pieces('x'), accept)
    const files = new BackupFiles(folder, owner)
    const ownersAfter = async (at: number) => {
      await files.write(at, pieces('x'), accept)
      assert.equal(await files.prune(2, at, ['host1']), undefined)
      return readdirSync(folder)
        .sort()
        .map((name) => name.split('-').slice(1, 3).join('/'))
    }
    assert.deepEqual(await ownersAfter(noon + 2 * day), ['dc1/host1', 'dc1/old_name', 'old/host1'])
    assert.deepEqual(await ownersAfter(noon + 3 * day), ['dc1/host1', 'dc1/host1'])
  })
})
