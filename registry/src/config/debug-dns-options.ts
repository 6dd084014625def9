/**
 * The DNS options of a running agent, read from its `DebugConfig` (`debug-config.ts`), which agents of all builds have. It does not
 * show the rate limit and the order of the recursors.
 */
import { type DnsOptions, dnsDefaults } from '../dns/dns-options.ts'
import { parseDuration } from '../formats/duration.ts'

interface DebugConfigDns {
  DNSARecordLimit: number
  DNSAltDomain: string
  DNSDisableCompression: boolean
  DNSDomain: string
  DNSEnableTruncate: boolean
  DNSNodeMetaTXT: boolean
  DNSNodeTTL: string
  DNSOnlyPassing: boolean
  DNSRecursorTimeout: string
  DNSRecursors: string[] | null
  DNSResolvFiles?: string[]
  DNSSOA: { Expire: number; Minttl: number; Refresh: number; Retry: number }
  DNSServiceTTL: Record<string, string> | null
  DNSUDPAnswerLimit: number
  TranslateWANAddrs: boolean
}

/** The state may be of any age, as there may be no agent to ask for a newer one. */
export function dnsOptionsOf(datacenter: string, debugConfig: Record<string, unknown>): DnsOptions {
  const dns = debugConfig as unknown as DebugConfigDns
  const seconds = (duration: string) => Math.floor(parseDuration(duration) / 1000)
  return {
    ...dnsDefaults,
    datacenter,
    domain: dns.DNSDomain,
    alternateDomain: dns.DNSAltDomain,
    onlyPassing: dns.DNSOnlyPassing,
    nodeTtl: seconds(dns.DNSNodeTTL),
    serviceTtl: Object.fromEntries(Object.entries(dns.DNSServiceTTL ?? {}).map(([name, ttl]) => [name, seconds(ttl)])),
    udpAnswerLimit: dns.DNSUDPAnswerLimit,
    aRecordLimit: dns.DNSARecordLimit,
    enableTruncate: dns.DNSEnableTruncate,
    disableCompression: dns.DNSDisableCompression,
    nodeMetaTxt: dns.DNSNodeMetaTXT,
    translateWanAddresses: dns.TranslateWANAddrs,
    soa: {
      expire: dns.DNSSOA.Expire,
      minttl: dns.DNSSOA.Minttl,
      refresh: dns.DNSSOA.Refresh,
      retry: dns.DNSSOA.Retry,
    },
    recursors: dns.DNSRecursors ?? [],
    resolvFiles: dns.DNSResolvFiles ?? [],
    recursorTimeout: parseDuration(dns.DNSRecursorTimeout),
  }
}
