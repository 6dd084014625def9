/** The hosts of protected-cluster.test.ts, and what its groups of tests share. */
import type { ChildProcess } from 'node:child_process'
import { byEffort } from '../../effort.ts'
import { assertReport, type CommandResult, type HostName, names, root, until } from '../hosts.ts'
import { LeakCapture } from '../leak-capture.ts'
import { PacketCapture } from '../packet-capture.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { startPublicResolver } from '../public-resolver.ts'
import { SplitProjects, shapes } from '../split-projects.ts'

export const network = new PrivateHosts('protected')
export const { hosts } = network
/** blog has a network of its own alone, wiki also one that other projects share, and zoo also the network rollcall. */
export const isolatedProjects = ['blog', 'wiki', 'zoo']
export const projects = new SplitProjects(network, byEffort(isolatedProjects, Object.keys(shapes)))

/** All tokens of the cluster, once the hosts have joined. */
export const secrets: string[] = []
/** The public name servers, by address. */
export const resolvers = new Map<string, ChildProcess>()
/** The agents' ports on each host; and the tunnel and Redis on host3. */
export const captures = new Map<HostName | 'containers', PacketCapture>()
export const leaks = new LeakCapture(hosts)

export async function startHosts(): Promise<void> {
  const host2 = { features: { 'containerd-snapshotter': hosts.environment.ROLLCALL_ENGINE !== 'system' } }
  network.up({ host1: { dns: undefined, 'log-level': 'warn' }, host2, host3: { 'userns-remap': 'daemon' } })
  // Older engines need no setting.
  if (hosts.engineRelease() < 28) {
    hosts.configure('host3', { 'userns-remap': 'daemon' })
    hosts.hosts('restart', 'host3')
  }
  for (const address of ['10.0.77.1', '10.0.77.2']) await startResolver(address)
  hosts.must(['test/docker/resolved.sh', 'fetch'])
  hosts.type('host1', `${root}/test/docker/resolved.sh start 10.0.77.2`)
  hosts.type('host2', "printf 'nameserver 10.0.77.1\\nnameserver 10.0.77.2\\n' >/etc/resolv.conf")
  for (const host of names)
    captures.set(host, await PacketCapture.start(hosts.set, host, [8300, 8301, 8302, 8500, 8501]))
  captures.set('containers', await PacketCapture.start(hosts.set, 'host3', [51820, 6379, 7001]))
  await leaks.start()
}

export function stopHosts(): void {
  for (const resolver of resolvers.values()) resolver.kill()
  for (const capture of captures.values()) capture.stop()
  leaks.stop()
  network.down()
}

export async function startResolver(address: string): Promise<void> {
  resolvers.set(address, await startPublicResolver(hosts.set, address))
}

/** Runs a script of that host, which must succeed. */
export function runScript(host: HostName, words: string): string {
  return hosts.type(host, network.script(host, words))
}

/** Runs the host's `registry` command with the management token. */
export function registry(host: HostName, words: string): string {
  return hosts.type(host, `CONSUL_HTTP_TOKEN=${network.managementToken} /usr/local/bin/registry ${words}`)
}

/** The result of `registry network`, with the agent's token. */
export function networkStatus(host: HostName): CommandResult {
  return hosts.try(host, 'docker exec rollcall-registry-1 registry network -token-file=/data/security/tokens/agent')
}

/** Waits until that host knows the tunnel address of a project's container on `count` hosts. */
export async function untilListed(host: HostName, container: string, count = 1): Promise<void> {
  const line = new RegExp(` ${container} +10\\.`, 'g')
  await until(`${host} lists ${container}`, () => networkStatus(host).output.match(line)?.length === count)
}

/** The sorted addresses that a running container gets for a name. @param container may begin with options of `docker exec` */
export function lookUp(host: HostName, container: string, name: string): string[] {
  const { stdout } = hosts.try(host, `docker exec ${container} getent ahostsv4 ${name}`)
  return [...stdout.matchAll(/^(\S+) +STREAM/gm)].map(([, address]) => address as string).sort()
}

/** Runs redis-cli in a container that is not a service. */
export function redis(host: HostName, words: string, options = '--network rollcall'): string {
  return hosts.type(host, `docker run --rm ${options} -e SERVICE_IGNORE=1 rollcall/redis timeout 3 redis-cli ${words}`)
}

/** The interfaces, routes, firewall rules and Docker network that the private network has made on a host. */
export function networkTraces(host: HostName): string {
  return hosts.type(
    host,
    `ip -4 -brief address | grep -w ^rollcall; ip -4 route | grep -w 'dev rollcall'; iptables-save | grep ROLLCALL | sed 's/ \\[.*//'
     { docker network ls --no-trunc; ls /proc/net/xt_recent; nft list tables; } 2>&1 | grep -w rollcall; true`,
  )
}

/** Waits until the demo's client prints a new report of four instances. */
export async function untilDemoRuns(): Promise<void> {
  const log = `docker logs --since ${hosts.type('host3', 'date +%s')} rollcall-distributed_client-1`
  await until('a new report of four instances', () => {
    assertReport(hosts.type('host3', log))
    return true
  })
}

export async function untilFailed(host: HostName): Promise<void> {
  await until(`${host} has failed`, () => new RegExp(`^${host} .* failed `, 'm').test(registry('host1', 'members')))
}
