/** How an agent answers DNS, read from its `DebugConfig` (`GET /v1/agent/self`), which agents of all builds have. */

/** The DNS fields of `DebugConfig`. */
interface DebugConfigDns {
  /** The domain with its final dot. */
  DNSDomain: string
  /** `udp://127.0.0.1:8600`, and the same with tcp. */
  DNSAddrs: readonly string[] | null
  DNSPort: number
  DNSRecursors: readonly string[] | null
  DNSResolvFiles: readonly string[]
  DNSOnlyPassing: boolean
}

export interface DnsFacts {
  /** The domain without a final dot. */
  domain: string
  /** The addresses that DNS listens on, including wildcards and names of interfaces. */
  hosts: readonly string[]
  /** The DNS port; -1: the agent serves no DNS. */
  port: number
  recursors: readonly string[]
  /** The agent has no `recursors`, and asks the name servers of its host. */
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

/** The host of a `DNSAddrs` entry. IPv6 has no brackets there, and the port is -1 when DNS is off. */
const hostOf = (address: string) => /^\w+:\/\/\[?(.*?)\]?:-?\d+$/.exec(address)?.[1] ?? address
