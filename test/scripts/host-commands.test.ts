/** `registry` and `registrator` as commands of a Docker host. Uses a stand-in for the docker command, which shows what it gets. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { installerCall } from './installer-process.ts'

const root = join(import.meta.dirname, '../..')

const docker = `#!/bin/bash
if [[ $1 == ps ]]; then [[ $* != *project=mine* ]] || echo c1; exit; fi
printf '[%s]' "$@" | sed 's/\\[-e\\]\\[ROLLCALL_CALLER[^]]*\\]//'
[[ " $* " != *' -i '* ]] || cat
[[ " $* " != *' -e CONSUL_HTTP_TOKEN '* ]] || echo " with $CONSUL_HTTP_TOKEN"
exit \${CODE:-0}`

describe('the commands of a Docker host', () => {
  let folder = ''
  const type = (line: string) => {
    const env = { PATH: `${folder}/bin:${folder}/own:/usr/bin:/bin`, ROLLCALL_BIN: `${folder}/own`, root }
    const { status, stdout, stderr } = spawnSync('bash', ['--norc', '-c', line], { cwd: folder, encoding: 'utf8', env })
    return { code: status, output: `${stdout}${stderr}`.trim() }
  }
  const install = (before = '') =>
    type(`project=mine; ${before}
      ${installerCall('host/host-commands lib/env-file', 'installCommands({ root: args[0], project: args[1], ...featuresOf(args[2]) }, args[3]?.split(":"))')} "$root" $project "$compose_file" \${folders:+"$folders"}`).output.replaceAll(
      folder,
      '/home',
    )

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-commands-'))
    mkdirSync(join(folder, 'bin'))
    writeFileSync(join(folder, 'bin/docker'), docker, { mode: 0o755 })
    writeFileSync(join(folder, 'a file'), 'text')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it('are written once, and anew for another project', () => {
    const announcement = install('project=other')
    matchSnapshot(announcement)
    const { code, output } = type('registry members')
    assert.equal(code, 1)
    matchSnapshot(output)
    assert.equal(install(), announcement)
    assert.equal(install(), '')
  })

  it('wait at the port that the agent has on this host', () => {
    writeFileSync(join(folder, 'bin/docker'), '#!/bin/sh\necho "$CONSUL_HTTP_ADDR"')
    install('compose_file=compose.yml:network.yml')
    assert.equal(type('registry wait web').output, '127.0.0.1:8400')
    install('compose_file=host-network.yml:secure.yml')
    assert.equal(type('registry wait web').output, '127.0.0.1:8500')
  })

  it('neither replace nor hide a program of somebody else', () => {
    mkdirSync(join(folder, 'own'))
    writeFileSync(join(folder, 'own/registrator'), 'theirs')
    writeFileSync(join(folder, 'bin/registry'), 'theirs', { mode: 0o755 })
    const said = install()
    assertMentions(said, '/bin/registry', '/own/registrator')
    matchSnapshot(said)
    assert.equal(readFileSync(join(folder, 'own/registrator'), 'utf8'), 'theirs')
    assert.equal(existsSync(join(folder, 'own/registry')), false)
  })

  it('go into the next folder where the first cannot be written, and say how it comes into PATH', () => {
    const said = install('folders="$PWD/a file/bin:$PWD/.local/bin"')
    assertMentions(said, 'export PATH=/home/.local/bin:$PATH')
    matchSnapshot(said)
    matchSnapshot(install('ROLLCALL_BIN="$PWD/a file/bin"'))
  })

  const table: [title: string, line: string, output: string][] = [
    ['words as they are', `registry kv put 'a b' '$c'`, '[exec][c1][registry][kv][put][a b][$c]'],
    ['no word', 'registry', '[exec][c1][registry]'],
    ['standard input', 'echo in | registry kv import -', '[exec][-i][c1][registry][kv][import][-]in'],
    ['no input that is for others', 'echo in | { registry members; cat; }', '[exec][c1][registry][members]in'],
    ['the exit code', 'CODE=2 registry status; echo $?', '[exec][c1][registry][status]2'],
    [
      'the token, in no argument',
      'CONSUL_HTTP_TOKEN=secret registry',
      '[exec][-e][CONSUL_HTTP_TOKEN][c1][registry] with secret',
    ],
    [
      'the token of a file',
      `CONSUL_HTTP_TOKEN_FILE='a file' registry`,
      '[exec][-e][CONSUL_HTTP_TOKEN][c1][registry] with text',
    ],
    [
      'no token to the registrator',
      'CONSUL_HTTP_TOKEN=secret registrator explain a',
      '[exec][c1][registrator][explain][a]',
    ],
    ['a file', `registry snapshot restore 'a file'`, '[exec][-i][c1][registry][snapshot][restore][-]text'],
    [
      'a file behind @',
      `registry acl policy create '-rules=@a file'`,
      '[exec][-i][c1][registry][acl][policy][create][-rules=@-]text',
    ],
    [
      'a value that is also the name of a file',
      `registry kv put a 'a file'`,
      '[exec][c1][registry][kv][put][a][a file]',
    ],
    ['a terminal', `script -qec 'registry status' /dev/null`, '[exec][-it][-e][TERM][c1][registry][status]'],
    ['no terminal into a pipe', `script -qec 'registry status | cat' /dev/null`, '[exec][c1][registry][status]'],
  ]
  for (const [title, line, output] of table) {
    it(`pass on ${title}`, () => {
      install()
      assert.deepEqual(type(line), { code: 0, output })
    })
  }

  it('ask a terminal before a snapshot is restored, unless -yes is given', () => {
    install()
    const restore = (reply: string, flag = '') =>
      type(`echo ${reply} | script -qec "registry snapshot restore ${flag} 'a file'" /dev/null`).output
    // The terminal echoes the reply before or after the question.
    const refused = restore('no').replace('no\r\n', '')
    assert.doesNotMatch(refused, /\[exec\]/)
    matchSnapshot(refused)
    assert.match(restore('yes'), /\[restore\]\[-\]text$/)
    assert.match(restore('no', '-yes'), /\[restore\]\[-yes\]\[-\]text$/)
  })

  it("write a device's configuration to a new file that only its owner can read", () => {
    install()
    for (const option of ['-output=', '--output ']) {
      assert.equal(type(`CODE=1 registry network add-device ${option}'my vpn.conf' phone`).code, 1)
      assert.deepEqual(type(`registry network add-device ${option}'my vpn.conf' phone`), { code: 0, output: '' })
      assert.match(readFileSync(join(folder, 'my vpn.conf'), 'utf8'), /\[add-device\]\[--?output(=|\]\[)-\]\[phone\]$/)
      assert.equal(statSync(join(folder, 'my vpn.conf')).mode & 0o777, 0o600)
      type(`rm 'my vpn.conf'`)
    }
    assert.equal(type(`registry network add-device phone -output='a file'`).code, 1)
    assert.equal(readFileSync(join(folder, 'a file'), 'utf8'), 'text')
  })

  it('save a snapshot for its owner alone, and keep the former one when that fails', () => {
    install()
    assert.equal(type(`CODE=1 registry snapshot save 'a file'`).code, 1)
    assert.equal(readFileSync(join(folder, 'a file'), 'utf8'), 'text')
    const replaced = type(`chmod 644 'a file'; registry snapshot save 'a file'`)
    assert.equal(replaced.code, 0)
    assert.match(replaced.output, /chmod o-r/)
    assert.equal(statSync(join(folder, 'a file')).mode & 0o777, 0o644)
    assert.deepEqual(type(`rm 'a file'; registry snapshot save 'a file'`), { code: 0, output: '' })
    assert.equal(readFileSync(join(folder, 'a file'), 'utf8'), '[exec][c1][registry][snapshot][save][-]')
    assert.equal(statSync(join(folder, 'a file')).mode & 0o777, 0o600)
    assert.deepEqual(readdirSync(folder), ['a file', 'bin', 'own'])
  })
})
