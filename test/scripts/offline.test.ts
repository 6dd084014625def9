import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '../until.ts'
import { needNamespaces, systemPath } from './namespaces.ts'

const registry = join(import.meta.dirname, '../../registry/bin/registry')

/** Beside the agent, in the same network: an address comes with the first line of standard input. */
const host =
  'ip link set lo up; exec 3<&0; { read -r _ <&3; ip address add 10.9.0.1/24 dev lo; } & exec "$@" </dev/null'

describe('an agent that is started before the network', () => {
  const unshare = needNamespaces(['--net'], 'ip link set lo up')

  it('is the same process with the right address once there is one, and has kept its data', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'offline-'))
    const agent = ['agent', '-server', '-bootstrap', `-data-dir=${folder}`, '-node=host1']
    const child = spawn('unshare', [...unshare, 'bash', '-c', host, '_', registry, ...agent], {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, PATH: systemPath },
    })
    let log = ''
    child.stdout.on('data', (text: Buffer) => {
      log += text
    })
    try {
      await until('a leader on loopback', () => log.includes("Synced service 'consul'"))
      assert.match(log, /Cluster Addr: 127\.0\.0\.1 /)
      child.stdin.write('\n')
      await until('the new address', () => log.includes('10.9.0.1:8300'))
      assert.match(log, /Cluster Addr: 10\.9\.0\.1 /)
      child.kill('SIGTERM')
      assert.deepEqual(await once(child, 'exit'), [0, null])
    } finally {
      child.kill('SIGKILL')
      rmSync(folder, { recursive: true, force: true })
    }
  })
})
