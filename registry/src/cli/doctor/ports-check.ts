/** Are the ports of the agent free, or taken by it? */

import type { AgentConfig } from '../../config/agent-config.ts'
import { configure } from '../../config/configure.ts'
import type { ListeningSocket } from '../../formats/socket-table.ts'
import { addressText } from '../../io/address.ts'
import type { Address } from '../../model.ts'
import { isOwnAddress } from './agent-location.ts'
import { configSource } from './expected-config.ts'
import { type DoctorCheck, type Finding, ok } from './finding.ts'
import { listeningSockets, ownerOf, type SocketOwner } from './listening-sockets.ts'
import { localAgents, systemIn } from './local-agents.ts'

interface WantedPort extends Address {
  protocol: 'tcp' | 'udp'
  /** The option that chooses another port. */
  option: string
}

interface TakenPort {
  port: WantedPort
  /** The socket's owner; undefined if the process belongs to another user. */
  owner: SocketOwner | undefined
}

export const portsCheck: DoctorCheck = {
  name: 'ports',
  async run(context) {
    // A running agent has all its ports: it does not start without.
    const [agent] = localAgents()
    if (agent !== undefined) return [ok(`the agent (process ${agent.pid}) is listening on its ports`)]
    // The agent's process may be hidden, or have another name.
    if (!['silent', 'stranger'].includes((await context.agent).kind) && isOwnAddress(context)) {
      return [ok('the agent is listening on its ports')]
    }
    const source = (await configSource(context)) ?? { words: [], folder: '/' }
    const configured = configure([...source.words, '-server', '-data-dir=/'], systemIn(source.folder), false)
    const wanted = 'config' in configured ? wantedPorts(configured.config) : defaultPorts
    const sockets = listeningSockets()
    return judgePorts(
      wanted,
      wanted.flatMap((port) => {
        const taken = sockets.find((socket) => collides(port, socket))
        return taken === undefined ? [] : [{ port, owner: ownerOf(taken.inode) }]
      }),
    )
  },
}

function wantedPorts({ bind, listen, ports }: Pick<AgentConfig, 'bind' | 'listen' | 'ports'>): WantedPort[] {
  const rows: [host: string, port: number, protocols: WantedPort['protocol'][], option: string][] = [
    [bind, ports.server, ['tcp'], '-server-port'],
    [listen.serfLan, ports.serfLan, ['tcp', 'udp'], '-serf-lan-port'],
    [listen.serfWan, ports.serfWan, ['tcp', 'udp'], '-serf-wan-port'],
    ...listen.http.map((host): (typeof rows)[number] => [host, ports.http, ['tcp'], '-http-port']),
    ...listen.dns.map((host): (typeof rows)[number] => [host, ports.dns, ['tcp', 'udp'], '-dns-port']),
  ]
  return rows.flatMap(([host, port, protocols, option]) =>
    port > 0 && !host.startsWith('unix://') ? protocols.map((protocol) => ({ host, port, protocol, option })) : [],
  )
}

const loopback = '127.0.0.1'
/** The ports to check if the configuration has mistakes. */
const defaultPorts = wantedPorts({
  bind: '0.0.0.0',
  listen: { http: [loopback], https: [], dns: [loopback], serfLan: '0.0.0.0', serfWan: '0.0.0.0' },
  ports: { server: 8300, serfLan: 8301, serfWan: 8302, http: 8500, dns: 8600, dnsNetwork: -1, https: -1, rpc: -1 },
})

/** Programs can share a port at different addresses, unless one listens at all of them. */
export function collides(port: Omit<WantedPort, 'option'>, socket: Omit<ListeningSocket, 'inode'>): boolean {
  const isWide = ({ host }: Address) => host === '0.0.0.0' || host === '::'
  return (
    port.protocol === socket.protocol &&
    port.port === socket.port &&
    (isWide(port) || isWide(socket) || port.host === socket.host)
  )
}

/** Resolvers that listen at port 53 of all addresses. */
const resolvers = /^(dnsmasq|named|unbound|systemd-resolve|pdns)/

export function judgePorts(wanted: readonly WantedPort[], taken: readonly TakenPort[]): Finding[] {
  if (taken.length === 0) {
    return [ok(`the required ports are free: ${[...new Set(wanted.map(({ port }) => port))].join(', ')}`)]
  }
  const byOwner = Map.groupBy(taken, ({ owner }) => owner?.pid)
  return [...byOwner.values()].map((ports): Finding => {
    const [{ port, owner }] = ports as [TakenPort]
    const addresses = ports.map(({ port }) => `${addressText(port)} (${port.protocol.toUpperCase()})`).join(', ')
    const options = [...new Set(ports.map((each) => each.port.option))].join(', ')
    const text = `the agent cannot start because ${owner === undefined ? 'another process' : `${owner.name} (process ${owner.pid})`} is using ${addresses}`
    if (owner === undefined) {
      return {
        status: 'error',
        text,
        advice: 'To identify the process, run:',
        command: `sudo ss -lntup 'sport = :${port.port}'`,
      }
    }
    if (owner.name === 'docker-proxy') {
      const command = `docker ps --filter publish=${port.port}`
      return {
        status: 'error',
        text,
        advice: `A container publishes the port. Stop the container, or move the agent to another port with ${options}.`,
        command,
      }
    }
    if (resolvers.test(owner.name)) {
      const advice = `That process is a DNS resolver for this host. Move the agent to another port with ${options}, and configure the resolver to forward queries to that port. Run scripts/host-dns.sh for instructions.`
      return { status: 'error', text, advice }
    }
    return {
      status: 'error',
      text,
      advice: `Stop the process, or move the agent to other ports with ${options}.`,
      command: `kill ${owner.pid}`,
    }
  })
}
