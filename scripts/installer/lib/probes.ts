/** The probes that scripts/host/probes.ts runs in a container, with their arguments and answers. Both travel as JSON. */
export interface Probes {
  /** False only if the server is silent or its port is closed. An error response is an answer. */
  'dns-answers'(args: { server: string; name: string; type: 'A' | 'NS'; timeoutMs: number; tries: number }): boolean
  /** The addresses of the name. Retries for a while, because the leader registers a host a moment after the host has joined. */
  resolve(args: { server: string; name: string; family: 4 | 6 }): string[]
  /** This host's address as a member's file server sees it, and the address of the member's leader. Each is absent if the member does not tell. */
  'translated-address'(args: { filesUrl: string; apiUrl: string }): {
    seen?: string | undefined
    leader?: string | undefined
  }
  /** What keeps a member from admitting this host without a join token. `no-obstacle` also stands for a silent member. */
  admission(args: {
    address: string
    httpPort: number
    httpsPort: number
  }): 'needs-token' | 'refuses-source' | 'no-obstacle'
  /** The address at which the server of the join command sees this host. */
  'seen-address'(args: { url: string }): { ok: true; address: string } | { ok: false; error: string }
}

export type Probe = keyof Probes
export type ProbeArguments<P extends Probe> = Parameters<Probes[P]>[0]
export type ProbeAnswer<P extends Probe> = ReturnType<Probes[P]>
