import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { contextSocket, removeContext } from './context.ts'
import { dialCommand } from './host-access.ts'

const docker = `#!/bin/sh
if [ "$2" = inspect ]; then echo "$ENDPOINT"; else echo "\${DOCKER_HOST:-\${DOCKER_CONTEXT:-selected}}: $*" >"$0.call"; fi`

describe('a host on which a context is selected', () => {
  let home = ''
  const environment = (more = {}) => ({ HOME: home, DOCKER_CONFIG: home, PATH: `${home}:/usr/bin:/bin`, ...more })
  const lastCall = () => readFileSync(join(home, 'docker.call'), 'utf8').trim()
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'rollcall-context-'))
    writeFileSync(join(home, 'docker'), docker, { mode: 0o755 })
  })
  afterEach(() => rmSync(home, { recursive: true }))

  it("is reached at its engine, and not at the plugin's proxy", () => {
    execSync(dialCommand(''), { env: environment({ ENDPOINT: `unix://${contextSocket(environment())}` }) })
    assert.equal(lastCall(), 'default: system dial-stdio')
  })

  it('is reached through any other context', () => {
    execSync(dialCommand(''), { env: environment({ ENDPOINT: 'unix:///srv/docker.sock' }) })
    assert.equal(lastCall(), 'selected: system dial-stdio')
  })

  it('deselects the context that disconnect removes, even if variables override the selection', async () => {
    await removeContext(environment({ DOCKER_HOST: 'unix:///run/docker.sock', DOCKER_CONTEXT: 'default' }))
    assert.equal(lastCall(), 'selected: context rm --force rollcall')
  })
})
