/**
 * The network of this host: runs `ip`, `wg`, iptables, `nft` and `conntrack`, and makes the tunnel's interface and key. It needs the host's
 * network namespace and the capability NET_ADMIN.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdir, open, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { dirname } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { isWireGuardKey } from 'registry/network-peers'
import type { Log } from '../log.ts'
import { isOwnChain } from './firewall/main-chains.ts'
import {
  type FirewallState,
  type KernelState,
  type Routing,
  readBridges,
  readNftChains,
  readNftOutline,
  readPeers,
  readRoutes,
  readRules,
  readTunnel,
  readUnreachable,
  readUnreadableTables,
  type Table,
  type Tunnel,
  type TunnelPeer,
  tunnel,
} from './kernel-state.ts'
import type { Command } from './network-plan.ts'
import { largestPacket } from './packet-probe.ts'

/** Debian has iptables twice, and rules of one are not seen by the other. Docker's tell which one this host uses. */
const iptablesKinds = ['nft', 'legacy'] as const

const showRoutes = 'ip -j -4 route show table all'

/** Where `wg` asks wireguard-go. */
const userspaceSocket = `/var/run/wireguard/${tunnel}.sock`

const hurriedWriteWait: Millis = 50

export class HostTools {
  readonly #newestContents = new Map<string, string>()
  #writes: Promise<void> = Promise.resolve()
  readonly largestPacket = largestPacket
  readonly #log: Log
  #iptables: (typeof iptablesKinds)[number] | undefined
  #userspace: ChildProcess | undefined
  #publicKey: string | undefined
  /** The rules that were read last. */
  #firewall: FirewallState | undefined
  /** Runs until a rule of this host changes. */
  #ruleMonitor: ChildProcess | undefined
  #peerQueue: Promise<unknown> = Promise.resolve()

  constructor(log: Log) {
    this.#log = log
  }

  /**
   * One shell runs all programs: a fork of Node costs more than most of them.
   * @param known is not read again
   */
  async state(known?: FirewallState): Promise<KernelState> {
    const script = [
      showRoutes,
      known === undefined ? await this.#iptablesProgram('iptables-save') : 'true',
      // Some kernels have no nftables.
      known === undefined ? '{ nft -j list chains 2>/dev/null || true; }' : 'true',
      '{ grep -lx 1 /proc/sys/net/ipv4/conf/*/proxy_arp 2>/dev/null || true; }',
      'ip -brief link show type bridge && { grep -lsx 0 /sys/class/net/*/brif/*/hairpin_mode || true; }',
      `if ip -j address show dev ${tunnel} 2>/dev/null; then printf '\\0'; wg show ${tunnel} dump; fi`,
    ].join(" && printf '\\0' && ")
    const output = await run('sh', ['-c', script], '', 'reading the routes, firewall rules and tunnel state')
    const [routes = '', rules = '', chains = '', proxies = '', bridges = '', shown = '', dump] = output.split('\0')
    this.#firewall = known ?? (await this.#readFirewall(rules, chains))
    return {
      tunnel: dump === undefined ? undefined : readTunnel(shown, dump),
      proxyArp: proxies.match(/[^/]+(?=\/proxy_arp$)/gm) ?? [],
      bridges: readBridges(bridges),
      routes: readRoutes(routes),
      unreachable: readUnreachable(routes),
      ...this.#firewall,
    }
  }

  /** Unlike `state`, also works while wireguard-go runs in another container. */
  async routing(): Promise<Routing> {
    const shown = await run('sh', ['-c', showRoutes], '', 'reading the routes')
    return { routes: readRoutes(shown), unreachable: readUnreachable(shown) }
  }

  /** The IPv4 addresses of the interfaces that have a carrier, sorted. */
  addresses(): string[] {
    const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
    return [...new Set(all.flatMap(({ family, address }) => (family === 'IPv4' ? address : [])))].sort()
  }

  /** This host's IPv4 address on the interface of its default route, or else on another interface outside Docker and the tunnel. */
  async lanAddress(): Promise<string | undefined> {
    const preferred = /\bdev (\S+)/.exec(await run('ip', ['-4', 'route', 'show', 'default']))?.[1] ?? ''
    const interfaces = networkInterfaces()
    const others = Object.keys(interfaces).filter((name) => !/^(lo$|docker|br-|veth|rollcall)/.test(name))
    const addresses = [preferred, ...others].flatMap((name) => interfaces[name] ?? [])
    return (addresses.find(({ family }) => family === 'IPv4') ?? addresses[0])?.address
  }

  /** Like `state`, but reads the rules, which may be thousands, only if nftables reported a change or is not monitored. May miss a very recent change. */
  recentState(): Promise<KernelState> {
    if (this.#ruleMonitor?.killed === false) return this.state(this.#firewall)
    if (this.#iptables === 'nft') {
      const monitor = spawn('stdbuf', ['-oL', 'xtables-monitor', '--event'], { stdio: ['ignore', 'pipe', 'ignore'] })
      this.#ruleMonitor = monitor
      monitor.stdout.on('data', () => monitor.kill())
      monitor
        .on('error', () => {})
        .on('close', () => {
          if (this.#ruleMonitor === monitor) this.#ruleMonitor = undefined
        })
    }
    return this.state()
  }

  async execute({ program, args, input = [], summary }: Command): Promise<void> {
    const name = program === 'iptables-restore' ? await this.#iptablesProgram(program) : program
    const lines = input.map((line) => `${line}\n`).join('')
    // conntrack opens /dev/stdin, which fails for the socket that Node provides.
    if (program === 'conntrack')
      await run('sh', ['-c', 'cat | conntrack "$@"', program, ...args], lines, `"${program}"`)
    else if (program === 'wg') await this.#withPeers(() => run(name, args, lines, summary))
    else await run(name, args, lines, summary)
  }

  /** The TCP connections that pass this host, as `conntrack` lists them. */
  connections(): Promise<string> {
    return run('conntrack', ['-L', '-p', 'tcp'])
  }

  peer(publicKey: string): Promise<TunnelPeer | undefined> {
    return this.#withPeers(() => currentPeer(publicKey))
  }

  /** Runs `wg` with arguments that depend on the peer's state. Does nothing if the peer has been removed. @returns that state */
  changePeer(publicKey: string, argsOf: (peer: TunnelPeer) => string[]): Promise<TunnelPeer | undefined> {
    return this.#withPeers(async () => {
      const peer = await currentPeer(publicKey)
      if (peer !== undefined) await run('wg', argsOf(peer))
      return peer
    })
  }

  /** @throws Error when the kernel has no WireGuard and wireguard-go does not run either */
  async makeTunnel(): Promise<Tunnel> {
    const failure = await run('ip', ['link', 'add', 'dev', tunnel, 'type', 'wireguard']).then(
      () => undefined,
      (error: Error) => error.message,
    )
    if (failure === undefined) return (await this.state()).tunnel as Tunnel
    this.#log(
      'warn',
      `this kernel does not support WireGuard (${failure}); using wireguard-go instead, which is much slower`,
    )
    const program = spawn('wireguard-go', ['--foreground', tunnel], {
      stdio: ['ignore', 'ignore', 'inherit'],
      env: { ...process.env, WG_PROCESS_FOREGROUND: '1', LOG_LEVEL: 'error' },
    })
    this.#userspace = program
    const ended = Promise.race([
      once(program, 'exit').then(([code]) => `it exited with status ${code}`),
      once(program, 'error'),
    ])
    for (;;) {
      const outcome = await Promise.race([ended, new Promise((next) => setTimeout(next, 50, 'waiting'))])
      if (outcome !== 'waiting')
        throw new Error(`wireguard-go did not start: ${outcome} (see above). It requires /dev/net/tun`)
      // Each poll starts processes, which the new one would have to share the processor with.
      const made = existsSync(userspaceSocket) ? await this.state().catch(() => undefined) : undefined
      if (made?.tunnel !== undefined) return made.tunnel
    }
  }

  /** Whether the tunnel ends with this process. */
  get hasUserspaceTunnel(): boolean {
    return this.#userspace !== undefined
  }

  /** Ends the programs that run beside this one. Without the kernel's WireGuard, the interface goes with them. */
  stop(): void {
    this.#ruleMonitor?.kill()
    this.#userspace?.kill()
  }

  /** The tunnel's public key. The first call makes the private one, which never leaves this host. */
  async publicKey(privateKeyFile: string): Promise<string> {
    if (this.#publicKey !== undefined) return this.#publicKey
    const key = await this.read(privateKeyFile).catch(async (error: NodeJS.ErrnoException) => {
      // Other hosts know this host by its key, so a new key could lock this host out.
      if (error.code !== 'ENOENT') throw error
      const generated = await run('wg', ['genkey'])
      await this.write(privateKeyFile, generated)
      return generated
    })
    if (!isWireGuardKey(key.trim()))
      throw new Error(
        `${privateKeyFile} in the volume network-data is damaged; expected a WireGuard key. Restore the file, or delete the file to get a new key. With a new key, a host inside the tunnel must run "scripts/join.sh --tunnel" with a new join token`,
      )
    this.#publicKey = (await run('wg', ['pubkey'], key)).trim()
    return this.#publicKey
  }

  read(file: string): Promise<string> {
    return readFile(file, 'utf8')
  }

  /**
   * Replaces the file atomically, and flushes it to disk. Only this user may read it.
   * A busy disk can take longer than a new container's first DNS query waits. With `isHurried`, such a write continues in the background.
   */
  async write(file: string, content: string, { isHurried = false } = {}): Promise<void> {
    this.#newestContents.set(file, content)
    const written = this.#writes.then(async () => {
      if (!isHurried || this.#newestContents.get(file) === content) await replaceFile(file, content)
    })
    this.#writes = written.catch(({ message }: Error) => {
      if (isHurried) this.#log('warn', `cannot save ${file} for the next start: ${message}`)
    })
    await (isHurried ? Promise.race([written, pause(hurriedWriteWait)]) : written)
  }

  untilWritten(): Promise<void> {
    return this.#writes
  }

  remove(file: string): Promise<void> {
    return rm(file, { force: true })
  }

  /** @param server `address:port` */
  async queryDns(server: string): Promise<'found' | 'answered' | 'silent'> {
    const resolver = new Resolver({ timeout: 1000, tries: 2 })
    resolver.setServers([server])
    const silent = new Set(['ETIMEOUT', 'ECONNREFUSED', 'ECANCELLED'])
    return resolver.resolveSrv('consul.service.consul').then(
      () => 'found',
      ({ code }) => (silent.has(code) ? 'silent' : 'answered'),
    )
  }

  /** The reconciler and the paths both change peers. The paths do not use the reconciler's queue, which may wait for Docker. */
  #withPeers<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#peerQueue.then(work)
    this.#peerQueue = done.catch(() => {})
    return done
  }

  async #readFirewall(saved: string, chains: string): Promise<FirewallState> {
    const rules = readRules(saved)
    const unreadableTables = readUnreadableTables(saved)
    for (const table of unreadableTables) rules[table] = await readChainByChain(table)
    return { rules, unreadableTables, nftChains: readNftChains(chains) }
  }

  async #iptablesProgram(name: string): Promise<string> {
    for (const kind of this.#iptables === undefined ? iptablesKinds : []) {
      const saved = await run(`iptables-${kind}-save`, []).catch(() => '')
      if (saved.includes(':DOCKER')) this.#iptables = kind
    }
    return name.replace('iptables', `iptables-${this.#iptables ?? 'nft'}`)
  }
}

async function replaceFile(file: string, content: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 })
  await writeFile(`${file}.new`, content, { mode: 0o600 })
  await flush(`${file}.new`)
  await rename(`${file}.new`, file)
  await flush(dirname(file))
}

async function flush(path: string): Promise<void> {
  const handle = await open(path)
  await handle.sync().finally(() => handle.close())
}

async function currentPeer(publicKey: string): Promise<TunnelPeer | undefined> {
  return readPeers(await run('wg', ['show', tunnel, 'dump'])).find((peer) => peer.publicKey === publicKey)
}

/** Reads a table that `iptables-save` skips. iptables can still list each chain that contains only iptables rules. */
async function readChainByChain(table: Table): Promise<string[]> {
  const outline = readNftOutline(await run('nft', ['--stateless', 'list', 'table', 'ip', table]))
  const rules: string[] = []
  for (const [name = '', lines] of Map.groupBy(outline, (line) => line.split(' ', 2)[1])) {
    const exact = isOwnChain(name) ? await run('iptables-nft', ['-t', table, '-S', name]).catch(() => '') : ''
    rules.push(...(exact === '' ? lines : exact.trim().split('\n')))
  }
  return rules
}

async function run(
  program: string,
  args: readonly string[],
  input = '',
  subject = `"${program} ${args.join(' ')}"`,
): Promise<string> {
  const child = spawn(program, args, { stdio: 'pipe' })
  const failed = once(child, 'error').then(([error]) => Promise.reject(error as Error))
  child.stdin.on('error', () => {})
  child.stdin.end(input)
  const ended = once(child, 'exit')
  const [output, errors, [code, signal]] = await Promise.race([
    Promise.all([text(child.stdout), text(child.stderr), ended]),
    failed,
  ])
  if (signal !== null) throw new Error(`${subject} was ended by ${signal}`)
  if (code !== 0) throw new Error(`${subject} failed: ${errors.trim() || `exit status ${code}`}`)
  return output
}
