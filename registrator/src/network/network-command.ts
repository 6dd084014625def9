/** `registrator network`: keeps this host in the private network of all hosts, until a signal. `remove` takes it out again. */

import { existsSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from 'registry/client'
import { parseIp } from 'registry/ip'
import type { Millis } from 'registry/model'
import { isProjectName } from 'registry/projects'
import { readFlags } from '../flags.ts'
import type { Log } from '../log.ts'
import { ContainerObserver } from './containers/container-observer.ts'
import { DockerContainers } from './containers/docker-containers.ts'
import { slotsFileOf } from './containers/tunnel-addresses.ts'
import type { NetworkContext } from './context.ts'
import { DockerNetwork } from './docker-network.ts'
import { HealthMonitor } from './health-monitor.ts'
import { HostTools } from './host-tools.ts'
import { InterfaceMonitor } from './interface-monitor.ts'
import { ContainerNames } from './names/container-names.ts'
import { NameListener } from './names/name-listener.ts'
import { PrivateNetwork } from './private-network.ts'

export const networkUsage = `Usage: registrator network [options] consul://HOST:PORT
       registrator network remove [options] consul://HOST:PORT

Connects the Docker network "rollcall" on this host to the same network on all other hosts, through WireGuard tunnels.
Run it in the host network, with the NET_ADMIN capability and access to the Docker socket.
"remove" deletes everything that this command has created.

  -port N               UDP port for WireGuard on this host; other hosts learn it automatically (default: 51820)
  -dns ADDRESS:PORT     DNS server for containers in the network (default: the host's resolver)
  -mtu N                MTU of the tunnel; use the path MTU to the other hosts minus 80 (default: 1420)
  -token-file FILE      File with an ACL token that has service:write, and node:write for this host (default, or if the file is missing: CONSUL_HTTP_TOKEN)
  -projects NAMES       Compose projects to run across hosts; requires -dns and an ACL token (default: NETWORK_PROJECTS)
  -key FILE             File with this host's WireGuard private key (default: /data/network/private-key)`

const flags = { port: 'N', dns: 'ADDRESS:PORT', mtu: 'N', 'token-file': 'FILE', projects: 'NAMES', key: 'FILE' }
const flagTable = [{ name: 'help' }, ...Object.entries(flags).map(([name, value]) => ({ name, value }))]

const retryMin: Millis = 500
const retryMax: Millis = 1_000
/** A DNS query waits this long for Docker to report its container. Docker itself waits 4 s for the answer. */
const queryTimeout: Millis = 2_000
const openClusterText =
  'multi-host Compose projects are disabled on this host: in an unsecured cluster, any host could impersonate their databases. Run "scripts/join.sh --secure" to secure the cluster'

interface NetworkOptions {
  remove: boolean
  registry: string
  port: number
  mtu: number
  dns: string | undefined
  key: string
  tokenFile: string | undefined
  projects: string[]
}

/** @throws Error that names what is wrong */
export function parseNetworkOptions(args: readonly string[], env: NodeJS.ProcessEnv = {}): NetworkOptions | 'help' {
  const { values, rest: positionals, errors } = readFlags(flagTable, args, { interspersed: true })
  if (errors.length > 0) throw new Error(errors.join('; '))
  if (values.has('help')) return 'help'
  const { port = '51820', mtu = '1420', dns, key = '/data/network/private-key' } = Object.fromEntries(values)
  const remove = positionals[0] === 'remove'
  const [registry, ...rest] = positionals.slice(remove ? 1 : 0)
  if (registry === undefined || rest.length > 0) {
    throw new Error(
      `expected one agent address such as consul://127.0.0.1:8500, received ${positionals.length === 0 ? 'none' : positionals.join(' ')}`,
    )
  }
  const [, address = '', dnsPort] = /^(.*):(\d{1,5})$/.exec(dns ?? '') ?? []
  if (dns !== undefined && (parseIp(address)?.length !== 4 || Number(dnsPort) > 65535)) {
    throw new Error(`-dns: expected an IPv4 address and a port, such as 172.17.0.1:53, received "${dns}"`)
  }
  const names = values.get('projects') ?? env.NETWORK_PROJECTS ?? ''
  const projects = [...new Set(names.toLowerCase().split(/[\s,]+/))].filter((name) => name !== '')
  const wrong = projects.find((name) => !isProjectName(name))
  if (wrong !== undefined)
    throw new Error(`-projects: expected project names as listed by "docker compose ls", received "${wrong}"`)
  if (projects.length > 0 && dns === undefined)
    throw new Error('-projects requires -dns, the address at which the agent serves DNS to containers')
  return {
    projects,
    remove,
    registry,
    port: numberIn('-port', port, 1, 65535),
    // Docker needs 68 at least, and IPv4 promises containers 576.
    mtu: numberIn('-mtu', mtu, 576, 65535),
    dns,
    key,
    tokenFile: values.get('token-file'),
  }
}

function numberIn(name: string, text: string, least: number, most: number): number {
  const number = Number(text)
  if (/^\d+$/.test(text) && number >= least && number <= most) return number
  throw new Error(`${name}: expected a number from ${least} to ${most}, received "${text}"`)
}

export const hasToken = ({ tokenFile }: NetworkOptions): boolean => tokenFile !== undefined && existsSync(tokenFile)

export async function runNetwork(options: NetworkOptions, client: Client, log: Log): Promise<void> {
  const { port, mtu, dns, key: privateKeyFile, remove } = options
  const tools = new HostTools(log)
  const docker = new DockerNetwork(process.env.DOCKER_HOST)
  // A cluster that becomes protected gives the token to a host that is in the network already. The client was made without it.
  const hadToken = hasToken(options)
  const hasProjects = options.projects.length > 0 && !remove
  const isProtected = hadToken || Boolean(process.env.CONSUL_HTTP_TOKEN)
  const onChange = coalesced(async () => {
    await network
      .reconnect()
      .catch((error: Error) => log('warn', `cannot apply the latest container changes yet: ${error.message}`))
    monitor.notify()
  })
  const context: NetworkContext = {
    ...{ client, docker, tools, log, port, mtu, privateKeyFile, dns, now: () => Date.now() },
    projectRefusal: hasProjects && !isProtected ? openClusterText : undefined,
    timeText: (seconds) => `${new Date(seconds * 1000).toISOString().slice(0, 19)}Z`,
  }
  const health = new HealthMonitor(context)
  const projects = hasProjects && isProtected ? createProjects(options, tools, health, onChange) : undefined
  const network = new PrivateNetwork({ ...context, projects }, health)
  if (remove) return network.remove()
  const stopped = new AbortController()
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => stopped.abort())
  const monitor = new InterfaceMonitor()
  await network
    .restore()
    .catch((error: Error) => log('warn', `cannot restore the previous network state: ${error.message}`))
  let last = ''
  for (let failures = 0; !stopped.signal.aborted; ) {
    try {
      const hasChanged = monitor.takeChange()
      await network.round(AbortSignal.any([stopped.signal, monitor.signal]), hasChanged)
      if (last !== '') log('info', 'the private network is working again')
      last = ''
      failures = 0
    } catch (error) {
      if (stopped.signal.aborted) break
      if (monitor.signal.aborted) continue
      const { message } = error as Error
      if (message !== last) log('error', `cannot update the private network, retrying: ${message}`)
      last = message
      await network
        .offlineRound()
        .catch((reason) =>
          log('error', `cannot maintain the private network without the agent: ${(reason as Error).message}`),
        )
      if (!hadToken && hasToken(options)) {
        tools.stop()
        throw new Error(
          `a token has appeared in ${options.tokenFile}; exiting so that the container restarts and uses it`,
        )
      }
      await pause(Math.min(retryMin * 2 ** failures++, retryMax), undefined, { signal: stopped.signal }).catch(() => {})
    }
  }
  projects?.listener.close()
  tools.stop()
}

function createProjects(
  { projects: projectNames, dns = '', key }: NetworkOptions,
  tools: HostTools,
  health: HealthMonitor,
  onChange: () => void,
): NetworkContext['projects'] {
  const [address = '', port] = dns.split(':')
  const observer = new ContainerObserver({
    ...{ names: projectNames, dnsAddress: address, slotsFile: slotsFileOf(key), tools, onChange },
    docker: new DockerContainers(process.env.DOCKER_HOST),
    now: () => performance.now(),
  })
  const names = new ContainerNames({
    observer,
    dns: { address, port: Number(port) },
    isAlive: (host) => health.isAlive(host),
    timeout: () => pause(queryTimeout),
  })
  return { observer, names, listener: new NameListener(names) }
}

/** Calls during a run of `work` cause one more run. */
function coalesced(work: () => Promise<void>): () => void {
  let calls = 0
  return async () => {
    if (calls++ > 0) return
    for (let handled = 0; handled < calls; ) {
      handled = calls
      await work()
    }
    calls = 0
  }
}
