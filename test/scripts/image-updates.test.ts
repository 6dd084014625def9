/** The updates of a host's images, with a stand-in for docker that keeps each tag in a file. */
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fail } from '../../scripts/installer/lib/errors.ts'
import { updateImages, updateTraefikImage, withUpdates } from '../../scripts/installer/remote/image-updates.ts'
import { Machine } from '../../scripts/installer/remote/machine.ts'
import { assertMentions } from '../mentions.ts'

const docker = `#!/bin/bash
cd "\${0%/*}"
file() { echo "tags/\${1//\\//+}"; }
last=$(file "\${!#}")
case $* in
  pull*) [[ ! -e no-registry ]] || { echo 'no such host' >&2; exit 1; }; echo pulled >"$last" ;;
  run*) [[ ! -e no-mirror ]] || { printf 'E: Failed to fetch\\nE: Some index files failed\\n' >&2; exit 100; }; sha256sum </dev/null ;;
  build*) [[ $* =~ rollcall.origin=([a-z]+) ]] && echo "\${BASH_REMATCH[1]}" >origin && echo updated >tags/rollcall+base ;;
  'image inspect'*rollcall.origin*) [[ -e $last ]] && cat origin ;;
  'image inspect'*) cat "$last" ;;
  'image ls'*) ls -d $last | sed 's|tags/||; s|+|/|' ;;
  tag*) cp "$(file "$2")" "$last" ;;
  rmi*) rm "$last" ;;
esac
`

describe('the security updates of images', () => {
  const machine = new Machine('')
  const { PATH } = process.env
  const initialTags = { node: 'old', 'rollcall/network': 'old', 'rollcall/registry': 'old' }
  let folder: string
  let lines: string[]
  const say = (line: string) => void lines.push(line)
  const tag = (name: string, image: string) => writeFileSync(join(folder, 'tags', name.replace('/', '+')), image)
  const lack = (what: 'registry' | 'mirror') => writeFileSync(join(folder, `no-${what}`), '')
  const imageOf = (file: string) => readFileSync(join(folder, 'tags', file), 'utf8').trim()
  const tags = () =>
    Object.fromEntries(readdirSync(join(folder, 'tags')).map((file) => [file.replace('+', '/'), imageOf(file)]))

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-updates-'))
    mkdirSync(join(folder, 'tags'))
    writeFileSync(join(folder, 'docker'), docker, { mode: 0o755 })
    process.env.PATH = `${folder}:${PATH}`
    lines = []
    for (const [name, image] of Object.entries(initialTags)) tag(name, image)
  })
  afterEach(() => {
    process.env.PATH = PATH
    rmSync(folder, { recursive: true })
  })

  /** Each image gets the name of its base as its ID. */
  function update(failingImage = ''): Promise<void> {
    const names = ['registry', 'network']
    async function build(): Promise<void> {
      for (const name of names) {
        if (name === failingImage) fail('no space left')
        tag(`rollcall/${name}`, await withUpdates(machine, 'node'))
      }
    }
    return updateImages(machine, { origin: 'node', dockerfile: '', names, build, say })
  }
  const rebuiltTags = {
    'rollcall/base': 'updated',
    'rollcall/network': 'rollcall/base',
    'rollcall/registry': 'rollcall/base',
  }

  it('rebuild the images from the pulled image, with the updates of Debian', async () => {
    await update()
    assert.deepEqual(tags(), { node: 'pulled', ...rebuiltTags })
  })

  it("give a host without a registry Debian's updates", async () => {
    lack('registry')
    await update()
    assert.deepEqual(tags(), { node: 'old', ...rebuiltTags })
    assertMentions(lines, 'Node.js', 'no such host')
  })

  it('leave all images to a host without a mirror', async () => {
    lack('mirror')
    await update()
    assert.deepEqual(tags(), initialTags)
    assertMentions(lines, 'no security updates', 'Failed to fetch')
  })

  it('restore all images after a failed build, and keep later builds away from the new base', async () => {
    await update('network')
    assert.deepEqual(tags(), initialTags)
    assertMentions(lines, 'no security updates', 'no space left')
  })

  it('do not outrank a base image that the user has pulled since', async () => {
    await update()
    tag('node', 'newer')
    assert.equal(await withUpdates(machine, 'node'), 'node')
  })

  it("pull the user's image of Traefik, and record only the latest successful pull", async () => {
    const pulls = () => Object.keys(tags()).filter((name) => name.includes(':pulled-'))
    const settings = { TRAEFIK: 'yes', TRAEFIK_IMAGE: 'proxy' }
    tag('proxy', 'old')
    tag('rollcall/traefik:pulled-2020-01-01', 'old')
    lack('registry')
    await updateTraefikImage(machine, settings, say)
    assert.deepEqual(pulls(), ['rollcall/traefik:pulled-2020-01-01'])
    assertMentions(lines, 'proxy', 'no such host')
    rmSync(join(folder, 'no-registry'))
    await updateTraefikImage(machine, settings, say)
    assert.deepEqual(
      pulls().map((name) => tags()[name]),
      ['pulled'],
    )
    assert.equal(tags()['rollcall/traefik:former'], 'old')
  })
})
