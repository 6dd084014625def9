/** How an agent answers DNS, read from its `DebugConfig` (`GET /v1/agent/self`), which agents of all builds have. */

/** Its DNS fields. */
interface DebugConfigDns {
  /** With the dot at its end. */
  DNSDomain: string
  /** `udp://127.0.0.1:8600`, and the same with tcp. */
  DNSAddrs: readonly string[] | null
  DNSPort: number
  DNSRecursors: readonly string[] | null
  DNSResolvFiles: readonly string[]
  DNSOnlyPassing: boolean
}

export interface DnsFacts {
  /** Without the dot. */
  domain: string
  /** Addresses that it listens on, wildcards and names of interfaces among them. */
  hosts: readonly string[]
  /** -1: it serves no DNS. */
  port: number
  recursors: readonly string[]
  /** It has no `recursors`, and asks the name servers of its host. */
  followsHost: boolean
  /** Instances with a warning are left out, too. */
  onlyPassing: boolean
}

export function dnsFacts(debugConfig: Record<string, unknown>): DnsFacts {
  const { DNSDomain, DNSAddrs, DNSPort, DNSRecursors, DNSResolvFiles, DNSOnlyPassing } =
    debugConfig as Partial<DebugConfigDns>
  return {
    domain: (DNSDomain ?? 'consul').replace(/\.$/, ''),
    hosts: (DNSAddrs ?? []).map(hostOf),
    port: DNSPort ?? -1,
    recursors: DNSRecursors ?? [],
    followsHost: (DNSRecursors ?? []).length === 0 && DNSResolvFiles !== undefined,
    onlyPassing: DNSOnlyPassing === true,
  }
}

/** IPv6 has no brackets there, and the port is -1 where it is off. */
const hostOf = (address: string) => /^\w+:\/\/\[?(.*?)\]?:-?\d+$/.exec(address)?.[1] ?? address
