/**
 * Answers the DNS queries of this host's containers while the agent is replaced. A container's second DNS server denies our names, so
 * no query may get lost. `registry dns-standby` copies the catalog from the running agent and answers on another port, and a NAT rule
 * leads port 53 there. The container and the rule expire, in case the installer is killed.
 *
 * Containers of the private network get other addresses, from another port. The registrator's chain leads their queries to the agent,
 * and is empty while the agent is down.
 */
import { command, docker, type Outcome, when } from '../lib/command.ts'
import { lastLine, linesOf, wordsOf } from '../lib/text.ts'
import { pause, stopwatch, within } from '../lib/waiting.ts'
import { probe } from './agent.ts'
import { hostNetworkOptions, inspect, isRunning, removeContainer } from './engine.ts'
import { isRoot, textOf } from './files.ts'
import type { Installation } from './installation.ts'

export const standbyContainer = 'rollcall-dns-standby'
export const standbyMinutes = 15
/** The standby's chain, and the registrator's chains for the private network and for projects. */
export const dnsChains = { standby: 'ROLLCALL-DNS', network: 'ROLLCALL-NAMES', projects: 'ROLLCALL-P-NAMES' }
const port = 8653
const networkPort = 8655

/** A standby that has exited counts too, because its rules may still exist. */
export const hasStandby = (): boolean => docker`inspect ${standbyContainer}`.succeeds()

/**
 * @param images tried in turn, because the new image may be faulty
 * @param rollbackImage saved in a label, for the next run after an interruption
 * @returns the reason for a failure, after which containers still ask the agent
 */
export async function beginStandby(
  host: Installation,
  images: string[],
  rollbackImage: string,
): Promise<string | undefined> {
  const { dnsBind } = host
  await endStandby(host)
  const bridge = networkChain(host) === 'redirects' ? 'rollcall0' : ''
  const failure = await startStandby(host, images, rollbackImage, bridge !== '')
  if (failure !== undefined) return failure
  const answers = async (at: number, network = 'bridge'): Promise<boolean> =>
    (await probe({ image: 'registry', network }, 'dns-answers', {
      server: `${dnsBind}:${at}`,
      name: 'consul.service.consul',
      type: 'A',
      timeoutMs: 1000,
      tries: 3,
    })) === true
  const advice = 'check whether a firewall on this host blocks that port'
  if (!(await answers(port))) return `containers get no response from ${dnsBind}:${port}; ${advice}`
  if (bridge && !(await answers(networkPort, 'rollcall')))
    return `containers in the private network get no response from ${dnsBind}:${networkPort}; ${advice}`
  const added = rules(
    host,
    'add',
    dnsChains.standby,
    dnsChains.projects,
    standbyMinutes * 60,
    dnsBind,
    port,
    bridge,
    networkPort,
    host.networkPorts.dns,
  )
  if (!added.ok) return `iptables: ${lastLine(added.text || added.errors)}`
  // The rule counts the queries that it redirects.
  await answers(53)
  const isUsed = /^\s*[1-9]\d*\s+\d+\s+DNAT/m.test(rules(host, 'count', dnsChains.standby).text)
  return isUsed ? undefined : 'DNS queries from containers bypass the NAT rule for the standby DNS server'
}

/** Also removes what a killed run has left. */
export async function endStandby(host: Installation): Promise<void> {
  if (isRunning(standbyContainer)) await within(20, () => networkChain(host) !== 'empty')
  rules(host, 'remove', dnsChains.standby)
  // The answers to forwarded queries may still be on their way.
  if (isRunning(standbyContainer)) await pause(2)
  removeContainer(standbyContainer)
}

/** Returns when the standby has the whole catalog. */
async function startStandby(
  host: Installation,
  images: string[],
  rollbackImage: string,
  hasBridge: boolean,
): Promise<string | undefined> {
  const agent = host.container('registry')
  const elapsed = stopwatch()
  // The host reaches a container at its own address, whichever ports are published. For no address, Docker 29 prints "invalid IP".
  const [address = ''] = wordsOf(inspect(agent, '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}'))
  // The request comes from the network's gateway, which port 8500 refuses if HTTP_BIND is an IPv6 address.
  const api = /^[\d.]+$/.test(address) ? `${address}:8400` : '127.0.0.1:8500'
  // The servers of a secured cluster require the certificate of this host.
  const hasIdentity = docker`exec -u 10001 ${agent} test -e /data/security/identity.json`.succeeds()
  const flags = command`${when(hasIdentity, '-data-dir=/data', '-token-file=/data/security/tokens/agent')}
    -http-addr=${api} -listen=${host.dnsBind}:${port}
    ${when(hasBridge, `-listen-network=${host.dnsBind}:${networkPort}`)} -for=${standbyMinutes + 1}m`
  const log = docker`logs ${standbyContainer}`
  let failure = ''
  for (const image of images) {
    removeContainer(standbyContainer)
    const { ok, all } =
      docker`run -d --name ${standbyContainer} --label rollcall.former=${rollbackImage} ${hostNetworkOptions()}
      --volumes-from ${agent}:ro --read-only --tmpfs /tmp --cap-drop ALL --security-opt no-new-privileges:true --no-healthcheck
      --log-driver json-file --entrypoint /usr/local/bin/registry ${image} dns-standby ${flags}`.run()
    for (; ok && isRunning(standbyContainer) && elapsed() < 120; await pause(0.3))
      if (log.text().includes('[dns-ready]')) return undefined
    failure = ok ? (linesOf(log.run().all)[0] ?? '') : lastLine(all)
  }
  return failure
}

/** Without root, the script runs in a container that has the network and the files of this host. */
function rules({ root }: Installation, ...args: (string | number)[]): Outcome {
  const container = docker`run --rm -i --network host --userns=host --user 0:0 --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW
    --cap-add SYS_CHROOT --security-opt label=disable -v /:/host --entrypoint chroot rollcall/registry /host`
  return command`${when(!isRoot(), container)} sh -s -- ${args}`.run({
    input: textOf(`${root}/scripts/host/standby-rules.sh`),
  })
}

function networkChain(host: Installation): 'redirects' | 'empty' | 'none' {
  const { text } = rules(host, 'list', dnsChains.network)
  return text.includes('DNAT') ? 'redirects' : text.startsWith('-N ') ? 'empty' : 'none'
}
