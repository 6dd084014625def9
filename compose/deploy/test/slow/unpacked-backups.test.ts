/** A standby's unpacked copy equals the snapshot, with the real restic. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { placeOf } from '../../src/helper/moves/survey.ts'
import { type BackupPart, UnpackedBackups } from '../../src/recovery/backups/unpacked-backups.ts'
import type { RecoveryContext } from '../../src/recovery/context.ts'
import { RecoveryFiles } from '../../src/recovery/recovery-files.ts'
import type { Repository } from '../../src/recovery/restic.ts'
import { localRestic } from '../histories/local-restic.ts'
import { useRealRestic } from './recorded-restic.ts'

/** restic splits a file of this size into several blobs. */
const fileSize = 12e6
/** Above 100 MB, the standby compares only the files that restic lists as changed. */
const reportedSizes = { small: fileSize, large: 1e9 }

describe('the unpacked backup of a standby', function () {
  this.timeout(120_000)
  const restic = localRestic(new Map(), '')
  let folder: string
  let repository: Repository
  let files: RecoveryFiles
  let unpacked: UnpackedBackups

  useRealRestic()
  beforeEach(async () => {
    folder = fs.mkdtempSync(`${tmpdir()}/unpacked-`)
    const root = `${folder}/standby`
    for (const path of [root, `${folder}/owner/data`]) fs.mkdirSync(path, { recursive: true })
    repository = { title: 'host2', url: `${folder}/repository`, password: 'password' }
    files = new RecoveryFiles(root)
    unpacked = new UnpackedBackups({ root, files, restic, usableSpace: () => 1e12 } as unknown as RecoveryContext)
    await restic.prepare(repository)
    fs.writeFileSync(`${folder}/owner/data/a`, randomBytes(fileSize))
  })
  afterEach(() => fs.rmSync(folder, { recursive: true }))

  const onOwner = (script: string) => execFileSync('sh', ['-ec', script], { cwd: `${folder}/owner/data` })
  const copies = () => fs.globSync(`${files.directory}/unpacked/.rollcall-standby-*`)
  const unpack = (part: BackupPart) => unpacked.update('shop', async () => [part])

  async function backUp(size: number): Promise<BackupPart> {
    const upload = { paths: ['data'], excluded: [], isLive: false, host: 'host1', tags: [] }
    const at = (await restic.list(repository)).length * 60_000
    await restic.upload(repository, { ...upload, cwd: `${folder}/owner`, at })
    const { id } = (await restic.list(repository)).at(-1)!
    const item = { name: 'data', title: 'the data', source: '/data', place: placeOf(`${folder}/standby`, '/data') }
    return { repository, item, snapshot: { id, sizes: { data: size } } as unknown as BackupPart['snapshot'] }
  }

  /** The name, the number of links and the hash of each file. */
  function filesIn(directory: string): string[] {
    return fs.readdirSync(directory).map((name) => {
      const path = `${directory}/${name}`
      return `${name} ${fs.statSync(path).nlink} ${hash('sha256', fs.readFileSync(path))}`
    })
  }

  function assertTakesOwnersFiles(part: BackupPart): void {
    assert.ok(unpacked.take('shop', part, `${folder}/taken`))
    assert.deepEqual(filesIn(`${folder}/taken`), filesIn(`${folder}/owner/data`))
    assert.deepEqual(copies(), [])
  }

  /** Writes the list as release 0.8.0 does after an update, which may have left zeros in a file of the right size and time. */
  function damageAsOlderRelease({ snapshot }: BackupPart): void {
    const [copy = ''] = copies()
    fs.writeFileSync(`${copy}/a`, Buffer.alloc(fileSize))
    execFileSync('touch', ['-r', `${folder}/owner/data/a`, `${copy}/a`])
    const list = JSON.parse(fs.readFileSync(`${files.directory}/unpacked/shop.json`, 'utf8'))
    list.copies[copy.slice(`${folder}/standby`.length)] = { snapshot: snapshot.id, bytes: snapshot.sizes.data }
    files.write('unpacked/shop.json', list)
  }

  const changes = {
    'a file with two names changes in place': 'printf row | dd of=a conv=notrunc status=none',
    'a file loses its second name and grows': 'rm b; echo row >>a',
    'two names become separate files': 'cp -p a c; mv c b',
  }
  for (const [kind, size] of Object.entries(reportedSizes))
    for (const [title, script] of Object.entries(changes))
      it(`equals a ${kind} snapshot after ${title}`, async () => {
        onOwner('ln a b')
        await unpack(await backUp(size))
        onOwner(script)
        const part = await backUp(size)
        await unpack(part)
        assertTakesOwnersFiles(part)
      })

  describe('that release 0.8.0 has updated last', () => {
    let part: BackupPart
    beforeEach(async () => {
      part = await backUp(reportedSizes.large)
      await unpack(part)
      damageAsOlderRelease(part)
    })

    it('is not used in a takeover', () => {
      assert.equal(unpacked.take('shop', part, `${folder}/taken`), false)
    })

    it('is repaired without a new backup', async () => {
      await unpack(part)
      assertTakesOwnersFiles(part)
    })

    it('is repaired by a backup that has not changed the damaged file', async () => {
      onOwner('echo row >c')
      const next = await backUp(reportedSizes.large)
      await unpack(next)
      assertTakesOwnersFiles(next)
    })

    it('is removed with the standby', async () => {
      await unpacked.removeAll()
      assert.deepEqual(copies(), [])
    })
  })
})
