/** Backups and takeovers beside real mounts that never respond. Any call on such a mount makes its scenario hang. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { needNamespaces, systemPath } from '../../../test/scripts/namespaces.ts'
import { scenarios } from './network-mount-scenarios.ts'

describe('a hanging network mount', () => {
  const probe = 'mount -ict fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 nas /mnt 3<>/dev/fuse'
  const namespaces = needNamespaces(['--mount'], probe)

  for (const title of Object.keys(scenarios))
    it(title, () => {
      const script = join(import.meta.dirname, '../../../scripts/tools/peer-restic.sh')
      const env = { ...process.env, PATH: `${execFileSync(script, { encoding: 'utf8' }).trim()}:${systemPath}` }
      const program = [process.execPath, join(import.meta.dirname, 'network-mount-scenarios.ts'), title]
      const options = { env, encoding: 'utf8', timeout: 180_000, killSignal: 'SIGKILL' } as const
      const { status, signal, stdout, stderr } = spawnSync('unshare', [...namespaces, ...program], options)
      assert.deepEqual({ status, signal, stdout }, { status: 0, signal: null, stdout: 'passed\n' }, stderr || undefined)
    })
})
