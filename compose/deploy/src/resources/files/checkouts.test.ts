import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import { mentioning } from '../../../../../test/mentions.ts'
import { deployed, put, read, removeSites, Site } from '../../../../test/file-site.ts'

describe('the files of a project with several checkouts', () => {
  const production = { 'certs/key.pem': 'key', 'pw.txt': 'secret', 'uploads/a.jpg': 'seed' }
  const mounts = ['certs:ro', 'pw.txt:ro', 'uploads']
  afterEach(removeSites)

  it('stay as they are for the services that a command does not affect', async () => {
    const site = await deployed(production, ...mounts)
    site.checkOut('second', { 'web.conf': 'w', 'pw.txt': 'test' })
    site.otherMounts = ['certs', 'pw.txt', 'uploads']
    await site.up('web.conf:ro')
    site.assertHost({ ...production, 'web.conf': 'w' })
    await site.down()
    site.assertHost(production)
  })

  for (const whole of ['.', '.:ro'])
    it(`stay as they are for those services if another service mounts ${whole}`, async () => {
      const site = await deployed(production, ...mounts)
      site.checkOut('second', { 'web.conf': 'w', 'pw.txt': 'test' })
      site.checkout.removesFiles = true
      site.otherMounts = ['certs', 'pw.txt', 'uploads']
      assert.deepEqual(await site.up(whole), ['pw.txt'])
      site.assertHost({ ...production, 'web.conf': 'w' })
    })

  for (const [kind, files] of Object.entries({
    missing: {},
    'an empty directory instead of a file': { 'pw.txt/': '' },
  }))
    it(`stay if their source is ${kind}, even in the same checkout`, async () => {
      const site = await deployed(production, ...mounts)
      site.checkOut('first', files)
      site.checkout.removesFiles = true
      await site.up(...mounts)
      site.assertHost(production)
      assert.deepEqual(site.report, { missing: ['certs', 'pw.txt', 'uploads'] })
    })

  it('are removed only by a checkout that had them', async () => {
    const site = await deployed({ 'c/key': 'k', 'c/a': '', 'c/b': '' }, 'c:ro')
    site.checkOut('second', { 'c/a': '', 'c/b': '' })
    for (const _ of [1, 2]) await site.up('c:ro')
    site.assertHost({ 'c/key': 'k', 'c/a': '', 'c/b': '' })
    assert.deepEqual(site.report, { kept: ['c/key'] })
    site.checkOut('first', { 'c/key': 'k', 'c/b': '' })
    await site.up('c:ro')
    site.assertHost({ 'c/key': 'k', 'c/b': '' })
    site.checkOut('third', { 'c/b': '' })
    site.checkout.removesFiles = true
    await site.up('c:ro')
    site.assertHost({ 'c/b': '' })
  })

  it('are removed by any clone if a commit has deleted them', async () => {
    const site = new Site({ 'c/ignored': '', 'c/deleted': '', 'c/sparse': '' })
    site.checkout.trackedPaths = ['files/c/deleted', 'files/c/sparse']
    await site.up('c:ro')
    site.checkOut('archive', { 'c/': '' })
    await site.up('c:ro')
    site.assertHost({ 'c/ignored': '', 'c/deleted': '', 'c/sparse': '' })
    site.checkout = { id: 'clone', trackedPaths: ['files/c/sparse'] }
    await site.up('c:ro')
    site.assertHost({ 'c/ignored': '', 'c/sparse': '' })
  })

  for (const name of ['uploads/a.jpg', 'uploads/a.js', 'uploads/a.bin'])
    it(`include ${name} of a writable mount unless the user asks and no container has written`, async () => {
      const site = await deployed({ [name]: 'seed' }, 'uploads')
      put(site.local, { [name]: null })
      await site.up('uploads')
      site.assertHost({ [name]: 'seed' })
      assert.deepEqual(site.report, { keptData: [name] })
      site.checkout.removesFiles = true
      put(site.host, { 'uploads/b.jpg': 'H' })
      await site.up('uploads')
      site.assertHost({ [name]: 'seed', 'uploads/b.jpg': 'H' })
      put(site.host, { 'uploads/b.jpg': null })
      await site.up('uploads')
      site.assertHost({ 'uploads/': '' })
    })

  it('are still removed from a read-only mount after a backup has mounted the whole directory', async () => {
    const site = await deployed({ 'c/a': '', 'c/b': '' }, '.', 'c')
    put(site.host, { dump: 'H' })
    put(site.local, { 'c/a': null })
    await site.up('c:ro')
    site.assertHost({ 'c/b': '', dump: 'H' })
  })

  it('do not return after a container has deleted them and another checkout has lacked them', async () => {
    const files = { 'app.php': '', 'install.php': '' }
    const site = await deployed(files, '.')
    put(site.host, { 'install.php': null })
    site.checkOut('second', { 'app.php': '' })
    await site.up('.')
    site.checkOut('first', files)
    await site.up('.')
    site.assertHost({ 'app.php': '' })
  })

  it('keep their owner and the mode of their data when another user deploys', async function () {
    if (process.getuid?.() !== 0) this.skip()
    const site = new Site({})
    const paths = ['uploads', 'uploads/a.jpg', 'pw.txt']
    const deploy = async (id: string, uid: number, mode: number) => {
      site.checkOut(id, { ...production, 'pw.txt': id })
      site.checkout.owners = [{ uid, gid: uid }]
      for (const path of paths) fs.chownSync(join(site.local, path), uid, uid)
      fs.chmodSync(join(site.local, 'uploads'), mode)
      await site.up(...mounts)
      const stats = paths.map((path) => fs.statSync(join(site.host, path)))
      return [...stats.map(({ uid }) => uid), stats[0]!.mode & 0o777]
    }
    await deploy('first', 999, 0o755)
    for (const id of ['first', 'second', 'second'])
      assert.deepEqual(
        await (id === 'first' ? deploy(id, 1000, 0o777) : deploy(id, 1001, 0o755)),
        [1000, 1000, 1000, 0o777],
      )
  })

  it('are listed when they change, and only then', async () => {
    const site = await deployed(production, ...mounts)
    assert.deepEqual(site.report, { added: ['certs', 'pw.txt', 'uploads'] })
    put(site.local, { 'pw.txt': 'new', 'certs/key.pem': null, 'uploads/test.jpg': '' })
    await site.up(...mounts)
    assert.deepEqual(site.report, { added: ['uploads/test.jpg'], updated: ['pw.txt'], removed: ['certs/key.pem'] })
    site.checkout = { id: 'second' }
    await site.up(...mounts)
    assert.deepEqual(site.report, {})
  })

  it('are flushed even if they are read-only', async () => {
    const site = new Site({ 'pw.txt': 'secret' })
    const flushed: object[] = []
    site.onFlush = () => flushed.push(read(site.host))
    await site.up('pw.txt:ro')
    assert.deepEqual(flushed.at(-1), { 'pw.txt': 'secret' })
  })

  for (const [fields, word] of [
    [{ format: 2 }, 'format 2'],
    [{ copies: [['../local/pw.txt', { type: 'file', content: '', size: 0, mode: 0, uid: 0, gid: 0 }]] }, 'damaged'],
  ] as const)
    it(`stay if the manifest is reported as "${word}"`, async () => {
      const site = await deployed(production, ...mounts)
      const manifest = { copies: [], pending: [], dataMounts: [], hashes: [], ...fields }
      put(site.base, { 'project/project-manifest.json': JSON.stringify(manifest) })
      await assert.rejects(site.down(), mentioning(word))
      site.assertHost(production)
    })
})
