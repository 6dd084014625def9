import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { copySelinuxLabel } from './selinux-labels.ts'

describe('the SELinux label of restored data', () => {
  let folder: string
  const labelOf = (path: string) => `${spawnSync('stat', ['--printf=%C', `${folder}/${path}`]).stdout}`
  beforeEach(() => {
    folder = fs.mkdtempSync(`${tmpdir()}/labels-`)
    for (const path of ['old', 'new/inner', 'other']) fs.mkdirSync(`${folder}/${path}`, { recursive: true })
    fs.symlinkSync('../other', `${folder}/new/link`)
  })
  afterEach(() => fs.rmSync(folder, { recursive: true }))

  it('stays if the old directory is missing or has no label of its own', async () => {
    for (const old of ['missing', 'old']) await copySelinuxLabel(`${folder}/${old}`, `${folder}/new`)
    assert.equal(labelOf('new'), labelOf('other'))
  })

  it('is that of the old directory, and does not follow links', async function () {
    const [label, other] = ['system_u:object_r:container_file_t:s0', labelOf('other')]
    if (spawnSync('chcon', [label, `${folder}/old`]).status !== 0) this.skip()
    await copySelinuxLabel(`${folder}/old`, `${folder}/new`)
    assert.deepEqual(['new', 'new/inner', 'new/link', 'other'].map(labelOf), [label, label, label, other])
  })
})
