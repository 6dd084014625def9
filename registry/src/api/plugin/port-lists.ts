/** The labels that list ports of the host. Pure. */

/** The ports that answer on every host. */
export const publishLabel = 'rollcall.publish'
/** The ports that the user wants strangers to reach. */
export const publicLabel = 'rollcall.public'

export interface Port {
  port: number
  protocol: 'tcp' | 'udp'
}

export const portText = ({ port, protocol }: { port: number; protocol: string }): string => `${port}/${protocol}`

/** Reads a list such as `222/tcp, 53/udp, 5000-5009`. TCP is the default, as in Compose. */
export function parsePorts(text: string): { ports: Port[]; invalid: string[] } {
  const ports = new Map<string, Port>()
  const invalid: string[] = []
  for (const item of text.split(/[\s,]+/).filter(Boolean)) {
    const [, start, end = start, suffix = 'tcp'] = /^(\d+)(?:-(\d+))?(?:\/(tcp|udp))?$/.exec(item.toLowerCase()) ?? []
    const protocol = suffix as Port['protocol']
    const first = Number(start)
    const last = Number(end)
    if (!(first >= 1 && first <= last && last <= 65_535)) invalid.push(item)
    else for (let port = first; port <= last; port++) ports.set(portText({ port, protocol }), { port, protocol })
  }
  return { ports: [...ports.values()], invalid }
}
