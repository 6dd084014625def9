import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { removeSites, Site } from '../../../../test/file-site.ts'
import { checkoutOf } from './checkout.ts'

describe('a checkout of Git', () => {
  after(removeSites)

  it('does not count a file as deleted that a commit has moved to .gitignore', async () => {
    const { local } = new Site({ 'shop/conf/kept': '', 'shop/conf/old': '', 'shop/conf/clé 1': '' })
    const commit = 'git add -A && git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm a'
    const history = `git init -q && ${commit} && rm shop/conf/old shop/conf/cl* && echo 'cl*' >.gitignore && ${commit}`
    execFileSync('sh', ['-c', history], { cwd: local })
    const mount = { path: 'files/conf', source: toBytes(`${local}/shop/conf`), isData: false, isProject: false }
    const { trackedPaths } = await checkoutOf(`${local}/shop`, [mount], { uid: 0, gid: 0 })
    assert.deepEqual(trackedPaths, ['files/conf', 'files/conf/kept', toBytes('files/conf/clé 1')])
  })
})
