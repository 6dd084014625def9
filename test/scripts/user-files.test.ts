/**
 * Every script that writes a file which a user may have created or changed keeps the file's mode, owner and links, and keeps its content
 * if the disk is full. The scripts run as the root of a namespace, on a small file system.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../architecture/source.ts'
import { installerCall } from './installer-process.ts'
import { needNamespaces } from './namespaces.ts'

const libraries = 'source "$ROOT/scripts/host/write-file.sh"'
const installCommands = installerCall(
  'host/host-commands',
  "installCommands({ root: process.env.ROOT, project: 'rollcall' })",
)
const withOwnEtc =
  'mount --rbind etc /etc; mount -t tmpfs none /run; mkdir -p /run/systemd/system; cp ../docker ../systemctl'
const installUnits = `${withOwnEtc}; ${installerCall('host/systemd-units', "installUnits({ hasNetwork: true, containerName: () => 'c1' })")}`
const hostDns = (resolver: string) =>
  `"$ROOT/scripts/host-dns.sh" ${resolver} --address 127.0.0.1:8600 --root . --apply`

/** The script that calls `write_file`, the file, its previous content, and a command that changes it. */
const writers: [script: string, file: string, content: string, command: string][] = [
  [
    'installer/host/installation.ts',
    'compose/.env',
    'AGENT_TOKEN=secret',
    installerCall('host/installation', "new Installation('.').write({ A: '1' })"),
  ],
  [
    'installer/host/daemon-file.ts',
    'etc/docker/daemon.json',
    '{}',
    `${withOwnEtc}; ${installerCall('host/daemon-file', "await changeDaemonFile('{ }')")}`,
  ],
  ['host-dns.sh', 'etc/systemd/resolved.conf.d/consul.conf', '# mine', hostDns('systemd-resolved')],
  ['host-dns.sh', 'etc/bind/named.conf.options', 'options { };', hostDns('bind')],
  ['installer/host/systemd-units.ts', 'etc/systemd/system/rollcall-routes.service', '# mine', installUnits],
  ['installer/host/systemd-units.ts', 'etc/systemd/system/rollcall-shutdown.service', '# mine', installUnits],
  [
    'installer/join/entry-point.ts',
    'compose/entry-hook',
    '# mine',
    installerCall('join/entry-point', "saveEntryFiles({ root: '.' }, { hook: 'new' })"),
  ],
  [
    'installer/host/host-commands.ts',
    'registry',
    "# Rollcall's command of a Docker host",
    `ROLLCALL_BIN=$PWD ${installCommands}`,
  ],
  [
    'installer/host/docker-plugin.ts',
    'docker-rollcall',
    '# mine',
    installerCall('host/docker-plugin', "writeLauncher('..', 'docker-rollcall')"),
  ],
  [
    'host/in-container.sh',
    'backup.snap',
    'old',
    `ROLLCALL_BIN=$TMPDIR ${installCommands}; "$TMPDIR/registry" snapshot save backup.snap`,
  ],
  [
    'host/install-files.sh',
    'compose/compose.yml',
    '# mine',
    `mkdir .new; tar -cC "$ROOT" compose/compose.yml scripts/host/write-file.sh | tar -xoC .new
     "$ROOT/scripts/host/install-files.sh" .`,
  ],
]

/** Each command prepares $file, and sets $other to a path that must have the new content afterwards. */
const situations: Record<string, string> = {
  'mode 600': 'chmod 600 $file',
  'another owner': 'chown 1234:1235 $file',
  'a symbolic link': 'other=$PWD/target; mv $file $other; ln -s $other $file',
  'a hard link': 'other=link; ln $file $other',
  'a mount point': 'other=source; cp -p $file $other; mount --bind $other $file',
}

describe("the scripts that write a user's file", () => {
  const unshare = needNamespaces(['--mount'], 'mount -t tmpfs none /mnt')
  /** A user namespace has only one user. */
  const isRoot = process.getuid?.() === 0
  let folder = ''
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-files-'))
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  function write([, file, content, command]: (typeof writers)[number], situation: string) {
    const script = `cd "$TMPDIR"; mkdir -p disk; mount -t tmpfs -o size=256k none disk
      printf '#!/bin/bash\\necho c1' | tee docker >node; chmod +x docker node; cd disk
      file=${file} other=${file}; mkdir -p "$(dirname $file)"; echo "$CONTENT" >$file; chmod 640 $file; ${situation}
      state() { stat -c '%F %a %u:%g %h' $file $other; }
      state >../before; (set -euo pipefail; ${libraries}; ${command}); state >../after; cat $other >../content`
    const { stderr } = spawnSync('unshare', [...(isRoot ? ['--mount'] : unshare), 'bash', '--norc', '-c', script], {
      encoding: 'utf8',
      env: { PATH: `${folder}:/usr/bin:/bin`, TMPDIR: folder, ROOT: root, CONTENT: content },
    })
    const read = (name: string) => readFileSync(join(folder, name), 'utf8')
    assert.equal(read('after'), read('before'), `${situation}: ${stderr}`)
    return { content: read('content').trimEnd(), stderr }
  }

  for (const writer of writers) {
    const [script, file, content] = writer
    it(`${script} keeps the mode, owner and links of ${file}`, () => {
      for (const [title, situation] of Object.entries(situations)) {
        if (title === 'another owner' && !isRoot) continue
        // The installer takes a link for another program.
        if (title === 'a symbolic link' && file === 'registry') continue
        if (title === 'a hard link' && file === 'backup.snap') continue
        const after = write(writer, situation)
        assert.notEqual(after.content, content, `${title}: ${after.stderr}`)
      }
    })
  }

  it('keep an older backup that is a hard link to the snapshot', () => {
    const writer = writers.find(([, file]) => file === 'backup.snap')!
    const [script, file, content, command] = writer
    const after = write([script, file, content, `ln $file link; ${command}; ! cmp -s link $file && mv link $file`], ':')
    assert.equal(after.content, content, after.stderr)
  })

  it('keep the content if the disk is full', () => {
    for (const writer of writers) {
      const after = write(writer, 'cat /dev/zero >filler 2>/dev/null')
      assert.equal(after.content, writer[2], writer[0])
      assert.match(after.stderr, /No space left/)
    }
  })

  it('restore a file with a hard link if the disk becomes full while they overwrite it', () => {
    const after = write(['', 'file', 'old', 'write_file file 644 head -c 200k /dev/zero'], 'ln $file link')
    assert.equal(after.content, 'old')
    assert.match(after.stderr, /No space left/)
  })

  it('flush a new file before it gets its name, an overwritten file, and the directory', () => {
    const flushed = (name: string) => {
      const sync = 'exec 3>&2; sync() { echo "$(stat -c %F "$2"): $(cat $name 2>/dev/null)" >&3; }'
      return write(['', 'file', 'old', `name=${name}; ${sync}; write_file $name 644 echo new`], 'ln $file link').stderr
    }
    assert.equal(flushed('fresh'), 'regular file: \ndirectory: new\n')
    assert.equal(flushed('file'), 'regular file: new\ndirectory: new\n')
  })

  it('are all listed above', () => {
    const callers = readdirSync(join(root, 'scripts'), { recursive: true, encoding: 'utf8' }).filter(
      (name) =>
        /\.(sh|ts)$/.test(name) &&
        /\bwrite_file "(?!\$@)|\bwriteUserFile\(/.test(readFileSync(join(root, 'scripts', name), 'utf8')),
    )
    assert.deepEqual(callers.sort(), [...new Set(writers.map(([script]) => script))].sort())
  })
})
