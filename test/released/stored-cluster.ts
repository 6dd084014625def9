/**
 * The servers whose data directories are recorded for each release. A Raft log names the addresses of its servers, so these servers
 * always have the same loopback addresses, and only one `StoredCluster` exists on a machine at a time.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type FileHandle, mkdir, open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { Host, until } from '../../registry/test/processes/cluster.ts'
import { type Content, send, type Target } from './sample-data.ts'

/**
 * - `three-servers` have no Raft snapshot, and replay their whole log.
 * - `one-server` has a Raft snapshot, and a log after it. The snapshot archive is from this server.
 * - `secured-server` has the certificates, tokens and gossip key of `registry secure`.
 */
export const layouts = ['three-servers', 'one-server', 'secured-server'] as const
export type Layout = (typeof layouts)[number]

/** The JSON file beside each recorded data directory and snapshot archive. */
export interface StoredContent {
  /** The management token. Absent without access control. */
  token?: string
  content: Content
}

/** The same for all clones and users, whatever TMPDIR is. */
const lockDirectory = '/tmp/rollcall-stored-cluster'
const addressOf = (number: number): string => `127.251.0.${number}`

export class StoredCluster implements AsyncDisposable {
  readonly hosts: readonly [Host, ...Host[]]
  /** The management token. */
  token: string | undefined
  readonly #layout: Layout
  readonly #folder = mkdtempSync(join(tmpdir(), 'rollcall-stored-'))
  readonly #lock: FileHandle

  /** Waits until no other process uses the addresses. */
  static async create(layout: Layout, token?: string): Promise<StoredCluster> {
    await mkdir(lockDirectory, { recursive: true })
    const lock = await open(lockDirectory)
    // The lock belongs to the open directory, so it outlasts the command.
    const [status] = await once(spawn('flock', ['0'], { stdio: [lock.fd, 'ignore', 'inherit'] }), 'exit')
    assert.equal(status, 0)
    return new StoredCluster(layout, token, lock)
  }

  private constructor(layout: Layout, token: string | undefined, lock: FileHandle) {
    this.#layout = layout
    this.token = token
    this.#lock = lock
    const host = (number: number) => new Host(`host${number}`, addressOf(number), this.#folder)
    this.hosts = layout === 'three-servers' ? [host(1), host(2), host(3)] : [host(1)]
  }

  /** The first server, on which the services are registered. */
  get first(): Target {
    return this.targetOf(this.hosts[0])
  }

  targetOf(host: Host): Target {
    return { host, ...(this.token !== undefined && { token: this.token }) }
  }

  /** Starts the servers, and waits until each of them answers a consistent read. */
  async start(hosts: readonly Host[] = this.hosts): Promise<void> {
    const peers = this.hosts.length > 1 ? [`-retry-join=${addressOf(1)}`, '-retry-interval=1s'] : []
    const tokens = `tokens { initial_management = "${this.token}" }`
    const hasAclBlock = this.token !== undefined && this.#layout !== 'secured-server'
    const acl = hasAclBlock ? [`-hcl=acl { enabled = true, default_policy = "allow", ${tokens} }`] : []
    const server = ['-server', `-bootstrap-expect=${this.hosts.length}`, '-dns-port=-1', '-enable-script-checks']
    for (const host of hosts) host.start(...server, ...peers, ...acl)
    for (const host of hosts) {
      await until(`a leader at ${host.name}`, () =>
        send(this.targetOf(host), 'GET /v1/catalog/nodes?consistent'),
      ).catch((cause) => {
        throw new Error(`${host.name} has no leader. Its output:\n${host.process?.output}`, { cause })
      })
    }
  }

  async kill(): Promise<void> {
    await Promise.all(this.hosts.map(({ process }) => process?.killNow()))
  }

  /** Writes the data directories of the stopped servers to a `.tar.zst` file. */
  pack(file: string): void {
    const args = ['-c', '--owner=0', '--group=0', '--numeric-owner', '--exclude=lock.*', '-C', this.#folder]
    const archive = execFileSync('tar', [...args, ...this.hosts.map(({ name }) => name)], { maxBuffer: 1 << 28 })
    writeFileSync(file, zstdCompressSync(archive, { params: { [constants.ZSTD_c_compressionLevel]: 19 } }))
  }

  unpack(file: string): void {
    const input = zstdDecompressSync(readFileSync(file))
    execFileSync('tar', ['-x', '--no-same-owner', '-C', this.#folder], { input })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
    rmSync(this.#folder, { recursive: true })
    await this.#lock.close()
  }
}
