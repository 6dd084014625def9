/** scripts/node.sh and registry/bin/registry must agree on which versions of Node run our TypeScript. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../..', import.meta.url))

describe('a Node that is new enough', () => {
  let folder = ''
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-node-'))
    cpSync(join(root, 'registry/bin'), join(folder, 'registry/bin'), { recursive: true })
    mkdirSync(join(folder, 'registry/node_modules'))
    mkdirSync(join(folder, 'bin'))
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  for (const [version, runs] of [
    ['v20.20.2', false],
    ['v24.21.0', false],
    ['v25.9.0', false],
    ['v26.0.0', true],
    ['v27.0.0', true],
  ] as const) {
    it(`${version}: ${runs ? 'yes' : 'no'}`, () => {
      const node = join(folder, 'bin/node')
      writeFileSync(node, `#!/bin/sh\n[ "$1" != --version ] || exec echo ${version}\necho started\n`)
      chmodSync(node, 0o755)
      const environment = { ...process.env, PATH: `${folder}/bin:/usr/bin:/bin` }
      const launched = spawnSync(join(folder, 'registry/bin/registry'), ['version'], {
        env: environment,
        encoding: 'utf8',
      })
      assert.equal(launched.stdout, runs ? 'started\n' : '', launched.stderr)
      const program = `source ${root}/scripts/node.sh >/dev/null 2>&1; rollcall_node_is_new_enough ${node}`
      assert.equal(spawnSync('bash', ['-c', program]).status === 0, runs)
    })
  }

  for (const [knows, options] of [
    [true, '--max-semi-space-size=32 --test-udp-no-try-send'],
    [false, '--max-semi-space-size=32'],
  ] as const) {
    it(`starts an agent ${knows ? 'with' : 'without'} the option for datagrams where it ${knows ? 'has' : 'lacks'} it`, () => {
      const node = join(folder, 'bin/node')
      const refusal = knows ? '' : 'case $1 in --test*) echo "bad option" >&2; exit 9 ;; esac\n'
      writeFileSync(node, `#!/bin/sh\n${refusal}case $* in *--version) echo v27.0.0 ;; *) echo "$@" ;; esac\n`)
      chmodSync(node, 0o755)
      const { stdout, stderr } = spawnSync(join(folder, 'registry/bin/registry'), ['agent'], {
        env: { ...process.env, PATH: `${folder}/bin:/usr/bin:/bin` },
        encoding: 'utf8',
      })
      assert.equal(stdout, `${options} ${join(folder, 'registry/src/cli/main.ts')} agent\n`)
      assert.equal(stderr, '')
    })
  }
})
