/** Names, addresses and ports, as users and the `ip` command write them. */
import { wordsOf } from './text.ts'

export interface InterfaceAddress {
  address: string
  prefixLength: number
  device: string
}

export const isNodeName = (name: string): boolean => /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/i.test(name)
export const isPort = (text: string): boolean => /^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65535
export const familyOf = (address: string): 4 | 6 => (address.includes(':') ? 6 : 4)
export const withoutBrackets = (address: string): string => address.replace(/^\[(.*)\]$/, '$1')
export const urlHost = (address: string): string => (address.includes(':') ? `[${withoutBrackets(address)}]` : address)

/** The same as `isPublicAddress` of the agent, whose sources the hosts lack. */
export const isInternetAddress = (address: string): boolean =>
  /[.:]/.test(address) &&
  !/^(::ffff:)?(0|10|127|169\.254|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./i.test(
    address,
  ) &&
  !/^(::1?$|f[cd][\da-f]{2}:|fe[89ab][\da-f]:)/i.test(address)

/** @param line from `ip -o address` */
export function parseInterfaceAddress(line: string): InterfaceAddress {
  const [, device = '', , prefix = ''] = wordsOf(line)
  const [address = '', length = familyOf(address) === 4 ? 32 : 128] = prefix.split('/')
  return { address, prefixLength: Number(length), device }
}

/** Other hosts cannot reach the bridges of containers and virtual machines. */
export const isOuterInterface = ({ device }: InterfaceAddress): boolean =>
  !/^(docker|br-|veth|virbr|cni|flannel|rollcall)/.test(device)

/** @param route from `ip -o route` */
export const routeField = (route: string, name: 'src' | 'dev'): string =>
  wordsOf(route.split(` ${name} `)[1] ?? '')[0] ?? ''

/** @param line from `ss -Hlntup`. Only root sees the `program`. */
export function parseListener(line: string): { protocol: string; address: string; port: string; program: string } {
  const [protocol = '', , , , local = ''] = wordsOf(line)
  const [, address = '', port = ''] = /^(.*):(\d+)$/.exec(local) ?? []
  const [, name, id] = /users:\(\("([^"]*)",pid=(\d+)/.exec(line) ?? []
  return {
    protocol,
    address: /^(0\.0\.0\.0|\*|\[::\])$/.test(address) ? 'any' : address,
    port,
    program: name ? `${name} (process ${id})` : '',
  }
}

/** The containers that publish this TCP port. @param lines from `docker ps --format '{{.Names}} {{.Ports}}'` */
export const publishersOf = (lines: readonly string[], port: number): string[] =>
  lines
    .filter((line) =>
      [...line.matchAll(/:(\d+)(?:-(\d+))?->[\d-]+\/tcp/g)].some(
        ([, from, to = from]) => Number(from) <= port && port <= Number(to),
      ),
    )
    .map((line) => wordsOf(line)[0] ?? '')
