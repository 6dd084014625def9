/** scripts/release.sh with stand-ins for the scripts that make each package, which have tests of their own. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { copyHostFiles } from '../docker/hosts.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** A stand-in for node: makes the file of each script in the folder, which is the last word. */
const node = `#!/bin/bash
case "$2 $3 $4" in
  *npm-package.ts*) made=rollcall-1.2.3.tgz ;;
  *executable.ts*) made=registry-linux-$4 ;;
  *debian-package.ts*) made=rollcall_1.2.3_$4.deb; [[ -e $6 ]] || exit 1 ;;
esac
echo "$made" >"\${!#}/$made"`

describe('scripts/release.sh', () => {
  let folder = ''
  const program = (name: string, text: string) => {
    writeFileSync(join(folder, name), text)
    chmodSync(join(folder, name), 0o755)
  }
  const release = (...words: string[]) =>
    spawnSync(join(folder, 'scripts/release.sh'), ['--untested', ...words], {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, PATH: `${folder}/bin:${process.env.PATH}` },
    })

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-release-'))
    for (const each of ['scripts/packages', 'bin', 'node_modules/esbuild'])
      mkdirSync(join(folder, each), { recursive: true })
    copyHostFiles(folder)
    cpSync(join(root, 'scripts/release.sh'), join(folder, 'scripts/release.sh'))
    for (const each of ['npm-package', 'executable', 'debian-package']) {
      writeFileSync(join(folder, `scripts/packages/${each}.ts`), '')
    }
    writeFileSync(join(folder, 'package.json'), '{\n  "version": "1.2.3",\n}')
    program('scripts/node.sh', node)
    program('scripts/images.sh', '#!/bin/bash\necho "$@" >built')
    program('bin/docker', '#!/bin/bash\necho "$@"')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it('makes every package, and a list that sha256sum accepts', () => {
    const { status, stderr } = release('made here')
    assert.equal(status, 0, stderr)
    const checked = spawnSync('sha256sum', ['-c', 'SHA256SUMS'], { cwd: join(folder, 'made here'), encoding: 'utf8' })
    assert.deepEqual(checked.stdout.trim().split('\n'), [
      'rollcall-1.2.3.tgz: OK',
      'registry-linux-x64: OK',
      'registry-linux-arm64: OK',
      'rollcall_1.2.3_amd64.deb: OK',
      'rollcall_1.2.3_arm64.deb: OK',
      'rollcall-images-1.2.3.tar.gz: OK',
      'rollcall-docker-1.2.3.tar: OK',
    ])
    const images = gunzipSync(readFileSync(join(folder, 'made here/rollcall-images-1.2.3.tar.gz')))
      .toString()
      .trim()
    const built = readFileSync(join(folder, 'built'), 'utf8').trim()
    assert.match(
      built,
      /^registry registrator .*network entry$/,
      'the private network and the entry point need the last two',
    )
    assert.equal(images, `save ${built.replaceAll(/\w+/g, 'rollcall/$&:latest')}`)
  })

  it('packs the images with the files of a host, whose scripts run', () => {
    assert.equal(release('--images', 'made').status, 0)
    const place = join(folder, 'made')
    spawnSync('tar', ['-xf', 'rollcall-docker-1.2.3.tar'], { cwd: place })
    assert.deepEqual(
      readFileSync(join(place, 'rollcall/images.tar.gz')),
      readFileSync(join(place, 'rollcall-images-1.2.3.tar.gz')),
    )
    for (const script of ['join', 'upgrade', 'leave']) {
      const { status, stderr } = spawnSync(join(place, `rollcall/scripts/${script}.sh`), ['--help'], {
        encoding: 'utf8',
      })
      assert.deepEqual([status, stderr], [0, ''])
    }
  })

  it('asks for `npm ci` if the dependencies are missing, which --images does not need', () => {
    rmSync(join(folder, 'node_modules'), { recursive: true })
    const { status, stderr } = release()
    assert.equal(status, 1, stderr)
    assertMentions(stderr, 'scripts/node.sh npm ci')
    assert.equal(release('--images').status, 0)
  })

  it('names what is missing, and what did not succeed', () => {
    program('scripts/node.sh', '#!/bin/bash\nexit 1')
    const assertFails = (script: string) => {
      const { status, stderr } = release()
      assert.equal(status, 1, stderr)
      assertMentions(stderr, script)
      matchSnapshot(stderr)
    }
    assertFails('scripts/packages/npm-package.ts')
    rmSync(join(folder, 'scripts/packages/debian-package.ts'))
    assertFails('scripts/packages/debian-package.ts')
  })
})
