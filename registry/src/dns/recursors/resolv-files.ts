/** The name servers that files like /etc/resolv.conf name right now. */
import { existsSync, readFileSync } from 'node:fs'
import { nameservers, relayOf } from '../../formats/dns/resolv-conf.ts'
import type { Clock, Log } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import type { Recursor } from './recursors.ts'

/** How long the files are cached. Only queries read them again, so an idle agent reads nothing. */
const freshFor: Millis = 2_000

export class ResolvFiles {
  readonly #paths: readonly string[]
  readonly #io: { clock: Clock; log: Log }
  #servers: Recursor[] | undefined
  #readAt: Millis = Number.NEGATIVE_INFINITY

  /** @param paths the first one that names a server counts */
  constructor(paths: readonly string[], io: { clock: Clock; log: Log }) {
    this.#paths = paths
    this.#io = io
  }

  /** The current servers; the same objects as long as nothing has changed. */
  servers(): readonly Recursor[] {
    const now = this.#io.clock.now()
    if (this.#servers !== undefined && now - this.#readAt < freshFor) return this.#servers
    this.#readAt = now
    const servers = this.#paths.map(serversOf).find((each) => each.length > 0) ?? []
    if (this.#servers !== undefined && JSON.stringify(servers) === JSON.stringify(this.#servers)) return this.#servers
    const { log } = this.#io
    if (servers.length > 0)
      log('info', 'dns', 'forwarding external DNS queries', {
        recursors: [...new Set(servers.map(({ host }) => host))].join(),
      })
    else log('warn', 'dns', 'no name servers found for external DNS queries', { files: this.#paths.join() })
    this.#servers = servers
    return servers
  }
}

function serversOf(path: string): Recursor[] {
  let text: string
  try {
    text = readFileSync(path, 'utf8')
  } catch {
    // The file is being replaced, or does not exist yet.
    return []
  }
  const relay = relayOf(path)
  const servers = nameservers(text).map((host) => ({ host, port: 53 }))
  if (!existsSync(relay)) return servers
  // A relay asks from the host, as firewalls and access lists expect. While it is away, those servers are left that a container reaches, too.
  const reachable = servers.filter(({ host }) => !host.startsWith('127.') && !host.includes(':'))
  return [...servers.map((server) => ({ ...server, relay })), ...reachable]
}
