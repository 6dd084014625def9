/** A network namespace with the real nftables, and a bridge with containers. A container is only the other end of a bridge's port. */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { needNamespaces, systemPath } from '../../../test/scripts/namespaces.ts'

/** The nft of our images, of Debian 12, or of Debian 13. */
export type Nft = 'image' | 'bookworm' | 'trixie'

export const isRoot = process.getuid?.() === 0

export class NftHost {
  #programs = ''
  #pid = 0

  /** Gives each test of the calling suite a new namespace. */
  constructor() {
    const namespaces = needNamespaces(['--net'], 'nft add table bridge probe')
    const hold = () => spawn('unshare', [...(isRoot ? ['--net'] : namespaces), 'sh', '-c', 'echo; exec cat'])
    let holder: ReturnType<typeof hold>
    before(() => {
      const script = join(import.meta.dirname, '../../../scripts/tools/peer-nft.sh')
      this.#programs = execFileSync(script, { encoding: 'utf8', stdio: 'pipe' }).trim()
    })
    beforeEach(async () => {
      holder = hold()
      await once(holder.stdout, 'data')
      this.#pid = holder.pid!
      this.run(['ip', 'link', 'add', 'bridge0', 'up', 'type', 'bridge', 'mcast_snooping', '0'])
      for (const name of ['db', 'web', 'marker', 'witness']) this.connect(name)
    })
    afterEach(() => holder.stdin.end())
  }

  connect(name: string): void {
    const script = `set -e
      ip link add "veth-$1" up master bridge0 type veth peer name "$1"
      ip link set "$1" addrgenmode none
      ip link set "$1" up
      until bridge link show dev "veth-$1" | grep -q forwarding && ip link show "$1" | grep -q 'state UP'; do :; done
      until ip link show bridge0 | grep -q 'state UP'; do :; done`
    this.run(['sh', '-c', script, 'sh', name])
  }

  pathOf(program: Nft): string {
    return `${this.#programs}/${program}/sbin/nft`
  }

  nft(program: Nft, ...commands: readonly string[]): string {
    return this.run([this.pathOf(program), commands.join('; ')])
  }

  run(command: string[]): string {
    const options = { encoding: 'utf8', env: { PATH: systemPath, TZ: 'JST-9' }, timeout: 60_000 } as const
    const enter = [`--target=${this.#pid}`, '--net', ...(isRoot ? [] : ['--user', '--preserve-credentials'])]
    const { status, signal, stdout, stderr } = spawnSync('nsenter', [...enter, ...command], options)
    assert.ok(status === 0, `${signal ?? `status ${status}`}: ${command.join(' ')}\n${stderr}`)
    return stdout
  }
}
