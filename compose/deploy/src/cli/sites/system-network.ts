/**
 * This machine's DNS servers and sockets. Lookups avoid `getaddrinfo`, which cannot be cancelled: a process cannot exit while one of
 * its threads waits there for a silent DNS server.
 */
import { Resolver } from 'node:dns/promises'
import { readFileSync } from 'node:fs'
import { connect, isIP } from 'node:net'
import type { Millis } from 'registry/model'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'

interface Sources {
  /** Default: the system's DNS servers. */
  dnsServers?: string[]
  lookupTimeout?: Millis
  hostsFile?: string
}

const proxyVariables = ['HTTPS_PROXY', 'HTTP_PROXY', 'ALL_PROXY']

export function systemNetwork(environment: NodeJS.ProcessEnv, sources: Sources = {}): VisitorNetwork {
  return {
    resolve: (name) => resolve(name, sources),
    localAddressesOf: (name) => localAddressesOf(name, sources),
    connect: (host, port) => connect({ host, port }),
    timeout: 3000,
    hasHttpProxy: proxyVariables.some((name) => environment[name] || environment[name.toLowerCase()]),
  }
}

async function resolve(name: string, { dnsServers, lookupTimeout = 2000 }: Sources): Promise<string[]> {
  const resolver = new Resolver({ timeout: Math.ceil(lookupTimeout / 3) })
  if (dnsServers) resolver.setServers(dnsServers)
  const timer = setTimeout(() => resolver.cancel(), lookupTimeout)
  const results = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)])
  clearTimeout(timer)
  const addresses = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
  // Some routers drop queries for AAAA records, so only the query for A records must get an answer.
  const [ipv4] = results
  if (addresses.length === 0 && ipv4.status === 'rejected' && !['ENOTFOUND', 'ENODATA'].includes(ipv4.reason.code))
    throw ipv4.reason
  return addresses
}

function localAddressesOf(name: string, { hostsFile = '/etc/hosts' }: Sources): string[] {
  try {
    return readFileSync(hostsFile, 'utf8')
      .split('\n')
      .flatMap((line) => {
        const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/)
        return isIP(address) && names.includes(name.toLowerCase()) ? address : []
      })
  } catch {
    return []
  }
}
