/** The installation of `docker rollcall` on a host. A stand-in for the docker command provides the image's files. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../mentions.ts'
import { installerCall } from './installer-process.ts'

const docker = `#!/bin/bash
if [[ $1 == image ]]; then echo "$IMAGE"; exit; fi
cd "\${0%/*}/image" && echo "$IMAGE" >docker-rollcall.mjs && tar -c *`
const node = '#!/bin/bash\n[[ $1 == --version ]] || { [[ $1 != --* ]] || shift; echo "$(<"$1")" "$2"; }'

const install = 'await installPlugin({ root: args[0] })'

describe('the installation of the Docker plugin', () => {
  let folder = ''
  const plugin = () => join(folder, 'my home/cli-plugins/docker-rollcall')
  const pluginOutput = () => spawnSync(plugin(), ['version'], { encoding: 'utf8' }).stdout.trim()
  function run(command: string, IMAGE = 'sha256:1'): string {
    const script = `${installerCall('host/docker-plugin', command)} "$0"`
    const env = { PATH: `${folder}:/usr/bin:/bin`, ROLLCALL_BIN: join(folder, 'my home'), IMAGE }
    const root = join(import.meta.dirname, '../..')
    const { status, stdout, stderr } = spawnSync('bash', ['--norc', '-c', script, root], { env, encoding: 'utf8' })
    assert.equal(status, 0, stderr)
    return stdout
  }

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-plugin-'))
    mkdirSync(join(folder, 'image'))
    writeFileSync(join(folder, 'docker'), docker, { mode: 0o755 })
    writeFileSync(join(folder, 'image/node'), node, { mode: 0o755 })
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('happens once for each image, and keeps the plugin when the image is missing', () => {
    assertMentions(run(install), plugin())
    assert.equal(run(install), '')
    run(install, 'sha256:2')
    assert.equal(run(install, ''), '')
    assert.equal(pluginOutput(), 'sha256:2 version')
  })

  it("uses the image's loader where Node does not run with the host's libraries", () => {
    writeFileSync(join(folder, 'image/node'), '#!/lib/missing-loader\n')
    writeFileSync(join(folder, 'image/ld-linux.so'), '#!/bin/sh\necho "$1"', { mode: 0o755 })
    run(install)
    assert.equal(pluginOutput(), '--library-path')
  })

  it('keeps the former plugin when the files cannot be copied', () => {
    run(install)
    rmSync(join(folder, 'image'), { recursive: true })
    assertMentions(run(install, 'sha256:2'), 'warning')
    assert.equal(pluginOutput(), 'sha256:1 version')
  })

  it('is undone completely, after the plugin has removed its context', () => {
    run(install)
    assertMentions(run('removePlugin()'), 'disconnect')
    assert.deepEqual(readdirSync(join(folder, 'my home'), { recursive: true }), ['cli-plugins'])
  })

  it("neither replaces nor removes someone else's plugin", () => {
    mkdirSync(join(plugin(), '..'), { recursive: true })
    writeFileSync(plugin(), 'theirs')
    assertMentions(run(`${install}; removePlugin()`), 'already has')
    assert.equal(readFileSync(plugin(), 'utf8'), 'theirs')
  })
})
