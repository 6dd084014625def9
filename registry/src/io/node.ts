/** The implementation of `Io` with Node: this machine's clock, random numbers, disk and network. */
import { randomBytes, randomFillSync } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Address } from '../model.ts'
import type { Channel, Disk, Io, Log } from './io.ts'
import { aesGcm } from './node-cipher.ts'
import { type CheckTls, Dialer } from './node-dialer.ts'
import { NodeDisk } from './node-disk.ts'
import { nodeIssuers } from './node-issuers.ts'
import { NameResolver } from './node-name-resolver.ts'
import { type NetworkLimits, NodeNetwork, type PeerCheck } from './node-network.ts'
import type { PeerTls } from './node-peer-tls.ts'
import { probe } from './node-probe.ts'
import { ProcessRunner } from './node-process-runner.ts'
import { Random } from './random.ts'

interface IoOptions {
  /** Undefined: a temporary directory, which `close` removes. */
  dataDir: string | undefined
  /** Addresses to listen on; undefined disables a channel. Port 0: any free port. */
  listen: { rpc: Address | undefined; lan: Address | undefined; wan: Address | undefined }
  log: Log
  /** Default: logs the reason and exits with code 1. */
  halt?: (reason: Error) => void
  limits?: Partial<NetworkLimits>
  /** TLS between agents. */
  tls?: PeerTls
  /** Absent: the cluster ports take every source. */
  peers?: PeerCheck | undefined
  /** Called with the data directory before any peer can connect. */
  beforeListening?: (disk: Disk) => Promise<void>
  /** The TLS settings of checks. If absent, or if it returns undefined, checks trust this machine's CAs. */
  checkTls?: () => CheckTls | undefined
}

export interface NodeIo extends Io {
  /** Resolves host names for all outgoing connections. */
  readonly resolver: NameResolver
  /** The bound ports. */
  readonly ports: Readonly<Partial<Record<Channel, number>>>
  /** Sends the frames already written, closes all sockets and files, and releases the data directory. */
  close(): Promise<void>
}

/** @throws BadRequest when the data directory or an address cannot be used; the message says what to do */
export async function openIo({
  dataDir,
  listen,
  log,
  halt,
  limits,
  tls,
  peers,
  checkTls,
  beforeListening,
}: IoOptions): Promise<NodeIo> {
  const stop =
    halt ??
    ((reason: Error) => {
      log('error', 'agent', `halting: ${reason.message}`, { error: reason.stack ?? reason.message })
      process.exit(1)
    })
  const temporary = dataDir === undefined ? await mkdtemp(join(tmpdir(), 'rollcall-')) : undefined
  const disk = await NodeDisk.open(dataDir ?? temporary!)
  const close = async () => {
    await disk.close()
    if (temporary !== undefined) await rm(temporary, { recursive: true, force: true })
  }
  const programs = new ProcessRunner()
  const resolver = new NameResolver({ programs })
  const dialer = new Dialer(resolver, checkTls)
  let network: NodeNetwork
  try {
    await beforeListening?.(disk)
    network = await NodeNetwork.open(listen, log, stop, limits, tls, peers)
  } catch (error) {
    await close()
    throw error
  }
  const seed = randomBytes(16)
  return {
    clock: { now: () => performance.now(), wall: () => Date.now() },
    random: new Random([seed.readUInt32BE(0), seed.readUInt32BE(4), seed.readUInt32BE(8), seed.readUInt32BE(12)]),
    disk,
    network,
    cipher: aesGcm((bytes) => randomFillSync(bytes)),
    probe: (request) => probe(request, programs, dialer),
    issuers: nodeIssuers(resolver.lookup),
    resolver,
    log,
    turn: () => new Promise((resolve) => setImmediate(resolve)),
    halt: stop,
    ports: network.ports,
    close: async () => {
      programs.close()
      await network.close()
      await close()
    },
  }
}
