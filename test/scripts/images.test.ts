/** scripts/images.sh with a stand-in for the docker command: its choice of the builder, and its detection of outdated images. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  appendFileSync,
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

describe('scripts/images.sh', () => {
  let folder = ''
  const program = (name: string, text: string) => {
    writeFileSync(join(folder, name), `#!/bin/bash\n${text}\n`)
    chmodSync(join(folder, name), 0o755)
  }
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-images-'))
    const sources = [
      'registry/src',
      'registrator',
      'distributed_app',
      'distributed_client',
      'compose/image',
      'dist',
      'bin',
      'scripts/packages',
      'compose/core',
      'compose/deploy',
      'compose/recovery',
      'scripts/host',
      'scripts/installer/lib',
      'scripts/installer/remote',
    ]
    for (const each of [...sources, 'node_modules/esbuild']) mkdirSync(join(folder, each), { recursive: true })
    for (const each of [
      'scripts/images.sh',
      'scripts/host/progress.sh',
      'scripts/host/needs-linux.sh',
      'scripts/host/local-engine.sh',
      'scripts/source-hash.sh',
    ])
      cpSync(join(root, each), join(folder, each))
    const empty = [
      'compose/Dockerfile',
      'package.json',
      'package-lock.json',
      'node_modules/.package-lock.json',
      'scripts/bundle.ts',
      'scripts/packages/bundling.ts',
      'scripts/packages/parts.ts',
      'scripts/packages/part-loader.ts',
    ]
    for (const each of empty) writeFileSync(join(folder, each), '')
    program('scripts/node.sh', 'echo bundled')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const logPath = () => new RegExp(`${folder}/rollcall-log\\.\\w+`)
  const images = (...words: string[]) => {
    const { DOCKER_BUILDKIT: _, ...environment } = process.env
    const { status, stdout, stderr } = spawnSync(join(folder, 'scripts/images.sh'), words, {
      encoding: 'utf8',
      env: { ...environment, PATH: `${folder}/bin:${process.env.PATH}`, TMPDIR: folder },
    })
    return { code: status, stdout, stderr }
  }

  it('builds with BuildKit where Docker has no other builder any more', () => {
    program(
      'bin/docker',
      `case "$1" in
        build) [[ $DOCKER_BUILDKIT == 1 ]] || { echo 'the legacy builder was removed'; exit 1; }; cat >/dev/null ;;
      esac`,
    )
    const { code, stdout, stderr } = images('registry')
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
    assertMentions(stdout.trim().split('\n').at(-1), 'rollcall/registry')
  })

  it('gives an image that a container uses a second tag before it builds', () => {
    program(
      'bin/docker',
      `case "$*" in
        build*) cat >/dev/null; echo build >>${folder}/calls ;;
        ps*rollcall/registry) echo c1 ;;
        tag*) echo "$*" >>${folder}/calls ;;
      esac`,
    )
    assert.equal(images('registry', 'network').code, 0)
    const calls = readFileSync(join(folder, 'calls'), 'utf8')
    assert.equal(calls, 'tag rollcall/registry rollcall/registry:before-build\nbuild\nbuild\n')
  })

  it('installs the packages again if the lock file has changed', () => {
    program('bin/docker', '[[ $1 != build ]] || cat >/dev/null')
    program('bin/npm', '')
    program('scripts/node.sh', `echo "$*" >>${folder}/calls`)
    const installs = () => {
      assert.equal(images('registry').code, 0)
      return readFileSync(join(folder, 'calls'), 'utf8').includes('npm ci')
    }
    assert.equal(installs(), false)
    utimesSync(join(folder, 'node_modules/.package-lock.json'), 0, 0)
    assert.equal(installs(), true)
  })

  it('lets Docker bundle the code on a host that has npm, but cannot run the required Node', () => {
    program('bin/docker', `[[ $1 != build ]] || echo "\${@: -1}" >${folder}/context`)
    program('bin/npm', '')
    program('scripts/node.sh', 'exit 1')
    const { code, stderr } = images('registry')
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
    assert.equal(readFileSync(join(folder, 'context'), 'utf8'), '.\n')
  })

  it('says why an image could not be built', () => {
    program('bin/docker', `case "$1" in build) echo 'no space left'; exit 1 ;; buildx) exit 1 ;; esac`)
    const { code, stderr } = images('registry')
    assert.equal(code, 1)
    assert.match(stderr, /^no space left\n/)
    matchSnapshot(stderr.replace(logPath(), 'LOG'))
  })

  it('says after a minute where it waits for npm, without the password', () => {
    rmSync(join(folder, 'node_modules'), { recursive: true })
    // Minutes pass faster.
    appendFileSync(join(folder, 'scripts/host/progress.sh'), 'progress_seconds=0.01\n')
    program('bin/docker', '')
    program('bin/npm', '')
    program(
      'scripts/node.sh',
      `[[ $# != 0 ]] || exit 0
      [[ $2 != config ]] || exec echo https://me:secret@npm.example.com/
      until grep -q npm.example.com ${folder}/said; do sleep 0.01; done; seq 100; exit 1`,
    )
    const env = { ...process.env, PATH: `${folder}/bin:${process.env.PATH}`, TMPDIR: folder }
    spawnSync('bash', ['-c', 'timeout 60 scripts/images.sh registry 2>said'], { cwd: folder, env })
    const said = readFileSync(join(folder, 'said'), 'utf8')
    const waiting = said.split('\n').find((line) => line.includes('https://npm.example.com/')) ?? assert.fail(said)
    const [log] = logPath().exec(waiting) ?? assert.fail(said)
    assert.doesNotMatch(said, /secret/)
    matchSnapshot(waiting.replace(log, 'LOG'))
    assert.match(said, /^81\n[\s\S]*^100\n[\s\S]*npm ci/m)
    assert.doesNotMatch(said, /^80$/m)
    assert.match(readFileSync(log, 'utf8'), /^1\n2\n/)
  })

  it('knows which images were made from other sources', () => {
    // Keeps the label that an image was given, and has no image before that.
    program(
      'bin/docker',
      `case "$1 $2" in
        build*) cat >/dev/null; printf '%s\\n' "$@" | sed -n 's/^rollcall.sources=//p' >${folder}/label ;;
        'image inspect') cat ${folder}/label 2>/dev/null ;;
      esac`,
    )
    assert.equal(images('--older', 'registry').stdout, '')
    images('registry')
    assert.equal(images('--older', 'registry').stdout, '')
    writeFileSync(join(folder, 'registry/src/main.test.ts'), 'a test')
    assert.equal(images('--older', 'registry').stdout, '', 'tests are in no image')
    writeFileSync(join(folder, 'registry/src/main.ts'), 'new')
    assert.equal(images('--older', 'registry').stdout, 'registry\n')
  })
})
