/** scripts/host/requirements.sh on imitated hosts. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { root } from '../architecture/source.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'

interface Host {
  /** Cases of a shell `case` over the arguments of docker. They take precedence over those of a suitable engine. */
  answers?: string
  /** Files below the host's root directory. */
  files?: Record<string, string>
  environment?: Record<string, string>
}

const docker = (answers: string) => `#!/bin/sh
case "$*" in
  ${answers}
  *Server.Version*) echo 28.5.2 ;;
  *Server.Arch*) echo amd64 ;;
  'compose version --short') echo 2.26.1 ;;
  info*) echo '/var/lib/docker [name=seccomp,profile=builtin name=selinux] Debian GNU/Linux 13 (trixie)' ;;
esac`

function check({ answers = '', files, environment }: Host, ...args: string[]): { code: number | null; stderr: string } {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-requirements-'))
  try {
    const programs = { 'bin/docker': docker(answers), 'bin/uname': '#!/bin/sh\necho 6.12.0' }
    for (const [path, text] of Object.entries({ ...programs, ...files })) {
      mkdirSync(dirname(join(folder, path)), { recursive: true })
      writeFileSync(join(folder, path), text, { mode: 0o755 })
    }
    const { status, stderr } = spawnSync('sh', ['-eu', join(root, 'scripts/host/requirements.sh'), ...args], {
      encoding: 'utf8',
      env: { PATH: `${folder}/bin:/usr/bin:/bin`, ROLLCALL_HOST_ROOT: folder, ...environment },
    })
    return { code: status, stderr }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

const accepted = { code: 0, stderr: '' }
function assertRefuses(host: Host, args: string[], ...facts: [string, ...string[]]): void {
  const { code, stderr } = check(host, ...args)
  assert.equal(code, 1, stderr)
  assertMentions(stderr, ...facts)
  matchSnapshot(stderr)
}
const hasContainer = (service: string) => `ps*service=${service}*) echo c1 ;;`

describe('scripts/host/requirements.sh', () => {
  const arm = '*Server.Arch*) echo arm ;;'
  const engines: [title: string, answers: string, fact: string][] = [
    ['Docker from the snap', "info*) echo '/var/snap/docker/common/var-lib-docker [] Ubuntu Core 22' ;;", 'snap'],
    ['a 32-bit Docker, whatever the kernel is', arm, 'arm64'],
    ['rootless Docker', "info*) echo '/home/me/docker [name=rootless name=cgroupns] Debian' ;;", 'rootless'],
    ['Docker Desktop', "info*) echo '/var/lib/docker [] Docker Desktop' ;;", 'Docker Desktop'],
    ['Podman', "version) echo 'Client:       Podman Engine' ;;", 'Podman'],
    ['an old Docker', '*Server.Version*) echo 19.03.15 ;;', '19.03.15'],
  ]
  for (const [title, answers, fact] of engines) {
    it(`refuses ${title}, unless Rollcall is installed already`, () => {
      assertRefuses({ answers }, [], fact)
      assert.deepEqual(check({ answers: hasContainer('registry') + answers }), accepted)
    })
  }

  it('refuses a Compose that cannot read the files, unless Compose is not needed', () => {
    const answers = 'compose*) exit 1 ;; *Server.Version*) echo 20.10.5 ;;'
    const host = { answers, files: { 'bin/docker-compose': '#!/bin/sh\necho 1.25.0' } }
    assertRefuses(host, [], '1.25.0', '1.29')
    assert.deepEqual(check(host, '--without-compose'), accepted)
  })

  it('accepts another base image on 32-bit ARM, and any host on request', () => {
    assert.deepEqual(check({ answers: arm, environment: { NODE_IMAGE: 'node:22-bookworm-slim' } }), accepted)
    assert.deepEqual(check({ answers: arm, environment: { ROLLCALL_SKIP_REQUIREMENTS: '1' } }), accepted)
  })

  it('leaves a Docker that does not respond to its caller', () => {
    assert.deepEqual(check({ answers: '*) echo no daemon >&2; exit 1 ;;' }), accepted)
  })

  describe('for the private network', () => {
    const modules = 'lib/modules/6.12.0'
    const kernel = (...loadable: string[]) => ({
      [`${modules}/modules.dep`]: loadable.map((name) => `kernel/net/${name}.ko.xz:\n`).join(''),
      [`${modules}/modules.builtin`]: 'kernel/net/netfilter/xt_nat.ko\nkernel/net/netfilter/xt_conntrack.ko\n',
    })

    it('names the missing modules, only when the host joins that network', () => {
      assertRefuses({ files: kernel() }, ['--secure', '--network'], 'xt_recent', 'ipt_REJECT', 'wireguard', '6.12.0')
      assert.deepEqual(check({ files: kernel() }, '--no-network'), accepted)
      assert.deepEqual(check({ files: kernel(), answers: hasContainer('network') }, '--network'), accepted)
    })

    const kernels: Record<string, Record<string, string>> = {
      'loadable and built-in modules': kernel('xt_recent', 'ipt_REJECT', 'wireguard'),
      'a loaded module whose file is gone': { ...kernel('ipt_REJECT', 'wireguard'), 'sys/module/xt_recent/refcnt': '' },
      'a TUN device instead of WireGuard': { ...kernel('xt_recent', 'ipt_REJECT'), 'dev/net/tun': '' },
      'a kernel without a list of its modules': {},
    }
    for (const [title, files] of Object.entries(kernels))
      it(`accepts ${title}`, () => assert.deepEqual(check({ files }, '--network'), accepted))
  })
})
