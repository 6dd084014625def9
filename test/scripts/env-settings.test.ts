/** Settings of compose/.env as people type them. Uses neither Compose nor an engine. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { parseProfiles } from '../../scripts/installer/lib/env-file.ts'
import { matchSnapshot } from '../snapshot.ts'
import { installerCall } from './installer-process.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

describe('settings of compose/.env', () => {
  it('profiles may have capitals, quotes, and blanks or semicolons between them', () => {
    const typed = ['app client', 'App;CLIENT', '“app”, “client”', 'Mine,Socket-Proxy', '']
    assert.deepEqual(
      typed.map((each) => parseProfiles(each).join()),
      ['app,client', 'app,client', 'app,client', 'Mine,socket-proxy', ''],
    )
  })

  it('a profile that no file has is named, and a key that differs from ours in letter case only', () => {
    const program = installerCall(
      'host/installation',
      `const host = new Installation('.')
      host.file.values = { http_bind: 'a', HTTP_BIND: 'b', mine: 'c', COMPOSE_PROFILES: 'app,ap' }
      for (const line of host.ignoredSettings()) console.log(line)`,
    )
    const doubts = execFileSync('sh', ['-c', program], { cwd: root, encoding: 'utf8' }).trim().split('\n')
    assert.equal(doubts.length, 2)
    matchSnapshot(doubts)
  })
})
