/** Do the agent, the resolvers of this host and the recursors of the agent answer? */
import { dnsFacts } from '../../agent/dns-facts.ts'
import { agentAddress } from '../../client/node/connect.ts'
import { hostAddresses } from '../../config/addresses/host-addresses.ts'
import { readableText } from '../../config/readable-text.ts'
import { recordText } from '../../dns/explain/presentation.ts'
import { nameFrom } from '../../dns/name.ts'
import { type Message, rcodes, types } from '../../formats/dns/message.ts'
import { nameservers } from '../../formats/dns/resolv-conf.ts'
import type { ListeningSocket } from '../../formats/socket-table.ts'
import { addressText, parseAddress } from '../../io/address.ts'
import type { Address, Millis } from '../../model.ts'
import { askDns, dnsServerOf } from '../dns-exchange.ts'
import { agentLocation, isInContainer } from './agent-location.ts'
import { withAgent } from './cluster-problems.ts'
import { type DoctorCheck, type Finding, ok, skipped } from './finding.ts'
import { listeningSockets } from './listening-sockets.ts'

/** `unknown`: the server answers, but does not know the name. */
type Outcome = 'answers' | 'unknown' | 'silent'

interface AskedServer {
  address: string
  outcome: Outcome
  /** The addresses in the server's answer. */
  found?: readonly string[]
}

interface DnsServers {
  /** The name that is asked for: that of a server, which every cluster has. */
  name: string
  /** The agent's answer; undefined if it serves no DNS. */
  agent: AskedServer | undefined
  needsTokens: boolean
  /** The resolvers of /etc/resolv.conf, asked for the same name. */
  resolvers: AskedServer[]
  /** The address at which containers find this host; undefined: there is no Docker. */
  docker: AskedServer | undefined
  /** Recursors, asked for the root as they know no cluster names; undefined if only the agent's host reaches them. */
  recursors: AskedServer[] | undefined
  /** The agent asks the name servers of its host, and gets no answer. */
  failsOutside?: boolean
}

const timeout: Millis = 1_500
/** Docker's embedded resolver in a container, which is no resolver of the host. */
const dockerResolver = '127.0.0.11:53'

export const dnsCheck: DoctorCheck = {
  name: 'dns',
  run: (context) =>
    withAgent(context, async ({ self, status }) => {
      const facts = dnsFacts(self.DebugConfig)
      const { base, socketPath } = agentAddress(context.connection, context.environment)
      const name = `consul.service.${facts.domain}`
      const ask = (server: Address) => outcomeOf(server, name, types.A)
      const { kind } = await agentLocation(context)
      const docker =
        hostAddresses().find((each) => each.interface === 'docker0')?.address ??
        (kind === 'container' ? publishedDns(listeningSockets()) : undefined)
      // The agent's container has a file of its own.
      const listed = isInContainer() ? [] : nameservers(readableText('/etc/resolv.conf'))
      // The check of the host lists that problem.
      const isKnown = status?.Problems.some(
        ({ ID, Node }) => ID.startsWith('recursors-silent/') && Node === self.Config.NodeName,
      )
      const [agent, docker0, resolvers, recursors] = await Promise.all([
        facts.port < 0 ? undefined : ask(dnsServerOf(undefined, facts, socketPath === undefined ? base : undefined)),
        docker === undefined ? undefined : ask({ host: docker, port: 53 }),
        Promise.all(listed.map((host) => ask({ host, port: 53 }))),
        kind === 'process' && !isKnown
          ? Promise.all(facts.recursors.map((text) => outcomeOf(parseAddress(text, 53), '.', types.NS)))
          : undefined,
      ])
      // The check of the leader says what is wrong.
      if (agent?.outcome === 'unknown' && status?.Leader === null)
        return [skipped('DNS cannot be checked while the cluster has no leader')]
      // Its container may publish DNS for other containers alone.
      const published = kind === 'container' && agent?.outcome === 'silent' ? docker0 : agent
      if (agent !== undefined && (published === undefined || (kind !== 'process' && published.outcome === 'silent')))
        return [skipped(`the agent's host or container does not serve DNS at ${agent.address}`)]
      return judgeDns({
        name,
        needsTokens: self.DebugConfig.ACLsEnabled === true,
        agent: published,
        resolvers,
        docker: docker0,
        recursors,
        failsOutside:
          !isKnown && facts.followsHost && published?.outcome === 'answers' && (await failsOutside(published.address)),
      })
    }),
}

async function outcomeOf(server: Address, name: string, type: number): Promise<AskedServer> {
  const address = addressText(server)
  try {
    const { message } = await askDns(server, { name: nameFrom(name) ?? [], type, class: 1 }, { timeout })
    const found = message.answers.map((record) => recordText(record).split(/\s+/).at(-1) as string)
    return { address, outcome: isAnswer(message) ? 'answers' : 'unknown', found }
  } catch {
    return { address, outcome: 'silent' }
  }
}

/** Whether outside names fail, with time for the agent to try several servers. */
async function failsOutside(agent: string): Promise<boolean> {
  const asked = askDns(parseAddress(agent), { name: [], type: types.NS, class: 1 }, { timeout: 4 * timeout })
  return asked.then(
    ({ message }) => message.rcode === rcodes.SERVFAIL,
    () => true,
  )
}

/**
 * Node leaves out interfaces that connect nothing, and docker0 is one while all containers are in networks of their own. Docker has a
 * socket where it publishes the port, though.
 */
export function publishedDns(sockets: readonly Omit<ListeningSocket, 'inode'>[]): string | undefined {
  const isPublished = ({ protocol, port, host }: Omit<ListeningSocket, 'inode'>) =>
    protocol === 'udp' && port === 53 && !/^(?:127\.|::1$|::$|0\.0\.0\.0$)/.test(host)
  return sockets.find(isPublished)?.host
}

const isAnswer = ({ rcode, answers }: Message) => rcode === rcodes.NOERROR && answers.length > 0

export function judgeDns(servers: DnsServers): Finding[] {
  const { name, needsTokens, agent, docker, recursors } = servers
  const resolvers = servers.resolvers.filter(({ address }) => address !== dockerResolver)
  const found: Finding[] = []
  const where = (servers: readonly AskedServer[]) => servers.map(({ address }) => address).join(', ')
  if (agent !== undefined && agent.outcome !== 'answers') {
    found.push({
      status: 'error',
      text: `the agent ${agent.outcome === 'silent' ? 'does not respond to DNS queries' : `cannot resolve ${name}`} at ${agent.address}`,
      advice:
        agent.outcome === 'silent'
          ? 'Check that your firewall allows UDP traffic to that address.'
          : needsTokens
            ? 'DNS only returns what its token can read. DNS uses acl.tokens.dns, then acl.tokens.default, then the anonymous token. See docs/guides/security.md.'
            : 'The leader registers this name a few seconds after it is elected.',
    })
  }
  const silent = resolvers.filter(({ outcome }) => outcome === 'silent')
  if (silent.length > 0) {
    found.push({
      status: 'warning',
      text: `a DNS resolver configured on this host is not responding: ${where(silent)}`,
      advice: 'If this resolver is listed first in /etc/resolv.conf, every lookup is delayed by several seconds.',
    })
  }
  const strange = resolvers.filter(
    (each) => each.outcome === 'answers' && agent?.outcome === 'answers' && !agrees(each, agent),
  )
  if (strange.length > 0) {
    found.push({
      status: 'warning',
      text: `the resolver ${where(strange)} and the agent return different addresses for ${name}; the resolver returns ${strange[0]?.found?.join(', ')}`,
      advice: `Configure the resolver to forward queries for the ${name.replace(/^consul\.service\./, '.')} domain to the agent. Run scripts/host-dns.sh for instructions.`,
    })
  }
  const dead = (recursors ?? []).filter(({ outcome }) => outcome === 'silent')
  // The agent asks recursors in order, and silent ones last: without the first, names take longer.
  if (recursors?.[0]?.outcome === 'silent') {
    // A resolver that finds our names is the agent, or asks it.
    const others = resolvers
      .filter(({ outcome }) => outcome === 'unknown')
      .map(({ address }) => address.replace(/:53$/, ''))
    found.push({
      status: dead.length === recursors?.length ? 'error' : 'warning',
      text: `the agent forwards external DNS queries to ${where(dead)}, but gets no response`,
      advice: `Restart the agent with a different -recursor${others.length > 0 ? ` (this host uses ${others[0]})` : ''}, or replace -recursor with -resolv-file=/etc/resolv.conf. If you set up this host with scripts/join.sh, remove RECURSOR from compose/.env and run the script again.`,
    })
  }
  if (servers.failsOutside === true) {
    found.push({
      status: 'warning',
      text: "the agent forwards external DNS queries to the host's DNS servers, but gets no response",
      advice:
        'Check that the host itself can resolve external names. The agent log lists the DNS servers in use. If you set up this host with scripts/join.sh, the log of the starter container also lists them.',
    })
  }
  if (found.length > 0) return found
  return [
    agent === undefined
      ? skipped('DNS is disabled on the agent')
      : ok(`${name} resolves through the agent at ${agent.address}`),
    ...(dead.length === 0
      ? []
      : [ok(`the first recursor is responding, but there is no response from ${where(dead)}`)]),
    ...others(resolvers, 'applications on this host', 'run scripts/host-dns.sh for setup instructions'),
    ...others(docker === undefined ? [] : [docker], 'containers', 'see docs/guides/dns.md'),
  ]
}

const agrees = ({ found: some = [] }: AskedServer, { found: others = [] }: AskedServer) =>
  some.some((address) => others.includes(address)) || some.length + others.length === 0

/** Many hosts need names of the cluster in containers only, or with a port: none of this is a fault. */
function others(servers: readonly AskedServer[], whose: string, remedy: string): Finding[] {
  return servers.map(({ address, outcome }) =>
    ok(
      outcome === 'answers'
        ? `${whose} can resolve service names through ${address}`
        : `${whose} cannot resolve service names through ${address}; ${remedy}`,
    ),
  )
}
