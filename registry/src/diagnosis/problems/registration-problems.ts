/** Catalog writes that are refused to agents, and agent tokens that do not exist (`agent/own-notices.ts`). */
import { tokenOptions } from '../../agent/acl/agent-tokens.ts'
import type { RefusedWrite } from '../../agent/local/registration-tokens.ts'
import type { WatchedToken } from '../../agent/own-notices.ts'
import type { Notice } from '../../api/notices.ts'
import { count, listed, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { address, hostAddress } from '../links.ts'
import { code, type Phrase, phrase } from '../phrase.ts'
import { collapseAbove, type Problem } from './problem.ts'

export function registrationProblems({ hosts }: ClusterState): Problem[] {
  const ofKind = (wanted: string, problem: (host: HostState, notice: Notice) => Problem) =>
    hosts.flatMap((host) => host.notices.filter(({ kind }) => kind === wanted).map((notice) => problem(host, notice)))
  const missing = ofKind('missing-token', missingToken)
  // `unsyncedHosts` already reports the agent's token where it keeps a dead instance in DNS.
  const unsynced = new Set(
    hosts.filter(({ syncProblem }) => syncProblem?.kind === 'token').map(({ node }) => node.name),
  )
  const refused = ofKind('refused-write', refusedWrite).filter(
    ({ tone, host = '' }) => tone === 'bad' || !unsynced.has(host),
  )
  return [
    ...collapsed('tokenless', missing, `${count(missing.length, 'host')} use ACL tokens that do not exist`),
    ...collapsed('unwritten', refused, `${count(refused.length, 'registration')} were denied by access control`),
  ]
}

function collapsed(id: string, problems: readonly Problem[], title: string): Problem[] {
  return collapseAbove(
    problems,
    (problem) => problem,
    () => {
      const first = problems.find(({ tone }) => tone === 'bad') ?? (problems[0] as Problem)
      const names = shortened([...new Set(problems.map(({ service, host = '' }) => service ?? host))])
      const detail = phrase`${names}. ${first.title}. ${first.detail}`
      return {
        id,
        topic: 'access',
        tone: first.tone,
        title,
        detail,
        next: { ...first.next, address: address('hosts'), label: 'View hosts' },
      }
    },
  )
}

const effects: Readonly<Record<WatchedToken, string>> = {
  dns: 'DNS names do not resolve on this host.',
  agent: 'The agent cannot update its host in the catalog.',
  default:
    'Requests without a token fail on this host. DNS queries also fail, unless the agent has a separate DNS token.',
}

function missingToken({ node: { name } }: HostState, { facts, since }: Notice): Problem {
  const kinds = (Object.keys(effects) as WatchedToken[]).filter((kind) => facts.kinds?.split(',').includes(kind))
  const options = listed(kinds.map((kind) => tokenOptions[kind]))
  return {
    id: `tokenless/${hostAddress(name)}`,
    topic: 'access',
    tone: 'bad',
    host: name,
    since,
    title: `${name} uses an ACL token that does not exist`,
    detail: `${kinds.map((kind) => effects[kind]).join(' ')} The token in ${options} was deleted, has expired, or was not in a restored snapshot. Give the agent a new token, and update its configuration to match.`,
    next: {
      address: hostAddress(name),
      label: 'View host',
      command: kinds.map((kind) => `registry acl set-agent-token ${kind} SECRET`).join('; '),
      on: name,
    },
  }
}

/** Names that a service identity can have; others need a policy. */
const identityName = /^[a-z0-9]([a-z0-9_-]*[a-z0-9])?$/

function refusedWrite({ node }: HostState, { subject, service, facts, since }: Notice): Problem {
  const { origin, token, accessor } = facts as unknown as RefusedWrite
  const [kind, name] = service === '' ? ['node', node.name] : ['service', service]
  const rule = `${kind} ${JSON.stringify(name)} { policy = "write" }`
  const policy = `write-${name.replaceAll(/[^\w-]/g, '-')}`
  const [preparation, grant] = identityName.test(name)
    ? ['', `${kind}-identity=${shellWord(service || `${name}:${node.datacenter}`)}`]
    : [`registry acl policy create -name=${policy} -rules=${shellWord(rule)}; `, `policy-name=${policy}`]
  const locations: Record<RefusedWrite['origin'], Phrase> = {
    file: phrase`put its secret in the service definition as ${code('token')}. Then run ${code('registry reload')} on ${node.name}`,
    request: 'repeat the registration with the new token. The registrator does this when you restart the container',
    agent: phrase`run ${code('registry acl set-agent-token agent SECRET')} on ${node.name}. To keep the token after a restart, also set ${code(tokenOptions.agent)}`,
  }
  const reason =
    token === 'ended' ? 'The token used for the registration no longer exists' : 'The registration has no token'
  const what = origin === 'agent' ? 'its node entry' : `the ${subject}`
  const isNamed = service === '' || subject === `service ${service}`
  return {
    id: `unwritten/${hostAddress(node.name)}/${subject}`,
    topic: 'access',
    tone: origin === 'agent' ? 'warn' : 'bad',
    host: node.name,
    ...(service !== '' && { service }),
    since,
    title: `${node.name} does not have permission to write ${what}${isNamed ? '' : ` of ${service}`} to the catalog`,
    detail:
      token === 'denied'
        ? phrase`The token is missing the rule ${code(rule)}, or has a deny rule for that name, which you must remove. The agent retries as soon as the token changes.`
        : phrase`${reason}. Create a token, and ${Object.hasOwn(locations, origin) ? locations[origin] : locations.request}.`,
    next: {
      address: hostAddress(node.name),
      label: 'View host',
      command: `${preparation}registry acl token ${token === 'denied' ? `update -id=${shellWord(accessor ?? '')} -append-` : 'create -'}${grant}`,
    },
  }
}
