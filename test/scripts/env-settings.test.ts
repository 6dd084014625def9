/** Settings of compose/.env as people type them. Uses neither Compose nor an engine. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { matchSnapshot } from '../snapshot.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

const run = (program: string, ...words: string[]) =>
  execFileSync('bash', ['-euo', 'pipefail', '-c', `source scripts/host/env-file.sh; ${program}`, '_', ...words], {
    cwd: root,
    encoding: 'utf8',
  })

describe('settings of compose/.env', () => {
  it('profiles may have capitals, quotes, and blanks or semicolons between them', () => {
    const typed = ['app client', 'App;CLIENT', '“app”, “client”', 'Mine,Socket-Proxy', '']
    assert.deepEqual(run('for each; do env_profiles "$each"; done', ...typed).split('\n'), [
      ...['app,client', 'app,client', 'app,client', 'Mine,socket-proxy', ''],
      '',
    ])
  })

  it('a profile that no file has is named, and a key that differs from ours in letter case only', () => {
    const program = 'env_values=([http_bind]=a [HTTP_BIND]=b [mine]=c [COMPOSE_PROFILES]=app,ap); env_doubts compose'
    const doubts = run(program).trim().split('\n')
    assert.equal(doubts.length, 2)
    matchSnapshot(doubts)
  })
})
