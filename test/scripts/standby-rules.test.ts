/** The rules of the DNS standby, with the real iptables in a network namespace, on kernels that lack some of its modules. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../architecture/source.ts'
import { matchSnapshot } from '../snapshot.ts'
import { needNamespaces, systemPath } from './namespaces.ts'

const iptables = `#!/bin/bash
for match in $MISSING; do [[ $* != *"-m $match "* ]] || { echo "Extension $match is not supported" >&2; exit 1; }; done
PATH=\${PATH#*:} exec iptables "$@"`

/** Each query has a new socket, and so passes the NAT rules. */
const functions = `set -e
  ip link set lo up
  rules() { sh scripts/host/standby-rules.sh "$1" STANDBY PROJECTS "$2" 127.0.0.2 8653 '' 8655 8654; }
  redirected() { rules count | awk '$3 == "DNAT" { packets += $1 } END { print packets + 0 }'; }
  is_redirected() { local before=$(redirected); echo query >/dev/udp/127.0.0.2/53; (($(redirected) > before)); }`

describe('scripts/host/standby-rules.sh', () => {
  const probe = 'iptables -t nat -A OUTPUT -m time -m recent --set && echo +0.0.0.0 >/proc/net/xt_recent/DEFAULT'
  const namespaces = needNamespaces(['--net'], probe)

  function run(missing: string, commands: string): { code: number | null; output: string } {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-standby-'))
    writeFileSync(join(folder, 'iptables'), iptables, { mode: 0o755 })
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      [...namespaces, 'bash', '--norc', '-c', `${functions}\n${commands}`],
      {
        cwd: root,
        encoding: 'utf8',
        env: { PATH: `${folder}:${systemPath}`, MISSING: missing },
        timeout: 60_000,
      },
    )
    rmSync(folder, { recursive: true })
    return { code: status, output: stdout + stderr }
  }

  for (const missing of ['time', 'recent']) {
    it(`redirects queries without xt_${missing}, until the rules are removed or expire`, () => {
      const commands = `rules add 900; is_redirected; rules remove; iptables-save | grep STANDBY || true
        rules add 1; while is_redirected; do sleep 0.2; done`
      assert.deepEqual(run(missing, commands), { code: 0, output: '' })
    })
  }

  it('redirects nothing if the rules could not expire', () => {
    const { code, output } = run('time recent', 'rules add 900 2>/dev/null && exit 2; is_redirected && exit 3; exit 0')
    assert.equal(code, 0, output)
    matchSnapshot(output)
  })
})
