/**
 * `wait`: ends once the names of services resolve to a healthy instance. It reads what the leader knows, through blocking queries: after a
 * restart, the catalog of an agent without a leader may still list instances that are gone.
 */
import { dnsFacts } from '../../agent/dns-facts.ts'
import { containerPhase, markOf } from '../../api/container-meta.ts'
import type { NameResolutionShape } from '../../api/name-resolution.ts'
import type { ProjectServiceShape } from '../../api/project-shapes.ts'
import type { ServiceEntryShape, ServiceInstancesShape } from '../../api/shapes.ts'
import { type Client, nextIndex, type QueryOptions, UnexpectedAnswer } from '../../client/client.ts'
import { follow } from '../../client/follow.ts'
import { durationFlag, timing } from '../../client/node/command-timing.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { thereAre } from '../../diagnosis/missing-names.ts'
import { checkText, decidingCheck, withoutTag } from '../../dns/explain/instance-reasons.ts'
import { nameFrom, subjectOf } from '../../dns/name.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { hostMistake, isHost } from '../../formats/typed-values.ts'
import { timerDelay } from '../../io/timer-delay.ts'
import { shortened } from '../../lib/counts.ts'
import type { Index, Millis } from '../../model.ts'
import { defineCommand, type Invocation, WrongUsage } from '../command.ts'
import { abandonedText, type DoubtfulHosts, doubtfulHosts, reasonedInstance } from './shared/service-entries.ts'

/**
 * Longest blocking query, and longest pause between retries. No index changes with the permissions of a token, the tags of a member
 * or the responses of a recursor.
 */
const pollMax: Millis = 2_000
/** A change of a project's container does not end a blocking query of the catalog. */
const projectPoll: Millis = 500

export const wait = defineCommand({
  usage: 'wait [options] NAME...',
  help: `Exits with status 0 once each service has had a healthy instance on any host and the agent's DNS has resolved its name
to an address, or with status 2 if -timeout expires first. A service whose name is not valid in DNS, such as "a.b", only has
to be healthy, and the command prints a warning.

An instance is healthy if none of its health checks is critical, or if all of them pass under dns_config.only_passing.
With the default check (see "default-checks"), its port must also have
accepted a connection. An instance without a health check is considered healthy as soon as it is registered. The command
keeps waiting while the agent is down or the cluster has no leader.

A service of a multi-host Compose project is named PROJECT-SERVICE. It is ready when a container runs and passes its Docker
health check, if it has one. A job is ready when it has exited with status 0. Give it the label
rollcall.job=true, or it counts as ready while it runs.

    $ registry wait blog-db
    $ registry wait -timeout=5m blog-db.service.consul primary.redis.service.consul`,
  errorPrefix: 'Error waiting',
  flags: [
    stringFlag('timeout', 'duration', 'How long to wait, such as 5m. Default: no timeout.', { default: '0s' }),
    datacenterFlag,
  ],
  async run(call) {
    const { flags, args, err } = call
    const timeout = durationFlag(flags, 'timeout')
    if (typeof timeout === 'string') throw new WrongUsage(timeout)
    if (args.length === 0) throw new WrongUsage('Missing NAME argument')
    const targets = [...new Set(args)].map(targetOf)
    const end = new AbortController()
    const timer = timeout > 0 ? setTimeout(() => end.abort(), timerDelay(timeout)) : undefined
    try {
      const missing = await Promise.all(targets.map((target) => awaitAnswer(call, target, end.signal)))
      const lines = missing.filter((line) => line !== undefined)
      for (const line of lines) err(`Timed out after ${flags.timeout} waiting for ${line}`)
      return lines.length === 0 ? 0 : 2
    } finally {
      clearTimeout(timer)
      end.abort()
    }
  },
})

interface Target {
  typed: string
  service: string
  tag: string | undefined
  datacenter?: string
}

/** The agent may be away, so its domain is not known: any other than `consul` is all that follows `.service.`. @throws WrongUsage */
function targetOf(typed: string): Target {
  const domain = /\.(consul)\.?$/i.exec(typed)?.[1] ?? /\.service\.(.+)/i.exec(typed)?.[1]
  if (domain === undefined && /^[^-\s/:][^/:]*$/.test(typed)) return { typed, service: typed, tag: undefined }
  const subject = subjectOf(nameFrom(typed) ?? [], { domains: [nameFrom(domain ?? 'consul') ?? []], datacenter: '' })
  if (subject.kind === 'service') return { typed, ...subject }
  throw new WrongUsage(`Expected a service name, such as web or web.service.consul, received "${typed}"`)
}

/** Says each kind of obstacle once. @returns the name with its last obstacle, if the signal came first */
async function awaitAnswer(
  { client, out, err }: Invocation,
  target: Target,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { typed, service, datacenter } = target
  const options = { signal, ...(datacenter === undefined ? {} : { datacenter }) }
  const said = new Set<string>()
  let last = 'the agent has not responded'
  const report = ({ kind, text }: Blocker) => {
    last = text
    if (!said.has(kind)) err(`Waiting for ${typed}: ${last}`)
    said.add(kind)
  }
  const states = follow<{ value: Success | Blocker; blocking: { index: Index; wait: Millis } }>(
    async (before) => {
      const { index, value: entries } = await client.health.service(service, { ...options, ...before?.blocking })
      const hosts = await doubtfulHosts(client, entries)
      // Consul does not have the endpoint.
      const missing =
        entries.length > 0
          ? undefined
          : await client.operator.instances(service, options).catch(() => signal.throwIfAborted())
      // The containers of projects have no names under .consul.
      const inProject = typed === service ? missing?.InProject : undefined
      const value =
        entries.length > 0
          ? await readiness(client, entries, target, hosts, options)
          : (projectReadiness(inProject?.Service) ?? absence(service, missing ?? undefined))
      // An index of 0 would not block.
      const next = Math.max(1, nextIndex(before?.blocking.index ?? 0, index))
      return { value, blocking: { index: next, wait: inProject === undefined ? pollMax : projectPoll } }
    },
    {
      signal,
      pause: (delay) => timing.pause(Math.min(delay, pollMax), signal),
      onError(error) {
        const status = error instanceof UnexpectedAnswer ? error.status : undefined
        if (status !== undefined && status < 500 && status !== 429) throw error
        report({
          kind: `failure ${status}`,
          text: error instanceof UnexpectedAnswer ? error.text.trim() : error.message,
        })
      },
    },
  )
  for await (const { value } of states) {
    if ('kind' in value) report(value)
    else {
      out(`${typed} ${value.text}`)
      if (value.isNameless) err(`Warning: "${service}" has no DNS name, so DNS was not checked. ${namelessAdvice}`)
      return undefined
    }
  }
  return `${typed}: ${last}`
}

interface Blocker {
  /** The kind of obstacle: equal for texts that differ only in details, such as the output of a check. */
  kind: string
  text: string
}

/** The predicate of the sentence that ends the wait. */
type Success = { text: string; isNameless?: boolean }

const namelessAdvice =
  'Clients can find the service only through the HTTP API. For DNS, use a name of at most 63 letters, digits, "-" and "_".'

/** `a.b.service.consul` means the service `b` with the tag `a`. */
function hasDnsName(service: string): boolean {
  const subject = subjectOf(nameFrom(`${service}.service.consul`) ?? [], { domains: [['consul']], datacenter: '' })
  return subject.kind === 'service' && subject.service === service.toLowerCase()
}

async function readiness(
  client: Client,
  entries: readonly ServiceEntryShape[],
  target: Target,
  hosts: DoubtfulHosts,
  options: QueryOptions,
): Promise<Success | Blocker> {
  const healthy = best(entries, target, hosts, false)
  if ('kind' in healthy) return healthy
  const { Reason, OnlyPassing } = await resolution(client, target, options)
  const found = best(entries, target, hosts, OnlyPassing)
  if ('kind' in found) return found
  return Reason ? { kind: Reason, text: Reason } : { ...found, isNameless: !hasDnsName(target.service) }
}

/** Consul does not have the endpoint. The agent's configuration tells a part, if the token may read it. */
async function resolution(
  client: Client,
  { typed, service }: Target,
  options: QueryOptions,
): Promise<NameResolutionShape> {
  try {
    return await client.operator.resolution(service, typed === service ? undefined : typed, options)
  } catch (error) {
    if (!(error instanceof UnexpectedAnswer) || ![403, 404].includes(error.status)) throw error
    const self = await client.agent.self().catch(() => undefined)
    return { Reason: '', OnlyPassing: dnsFacts(self?.value.DebugConfig ?? {}).onlyPassing }
  }
}

/** An instance that is ready, or else the obstacle of one, if possible of one with the tag. */
function best(
  entries: readonly ServiceEntryShape[],
  target: Target,
  hosts: DoubtfulHosts,
  onlyPassing: boolean,
): Success | Blocker {
  const blockers = entries.map((entry) => blockerOf(entry, target, hosts, onlyPassing))
  const ready = entries[blockers.indexOf(undefined)]
  if (ready === undefined) return blockers.find((each) => each?.kind !== 'tag') ?? blockers[0]!
  const isChecked = ready.Checks.some(({ ServiceID }) => ServiceID !== '')
  return { text: `${isChecked ? 'is healthy' : 'is running (no health check)'} on ${ready.Node.Node}` }
}

function blockerOf(
  entry: ServiceEntryShape,
  { tag }: Target,
  hosts: DoubtfulHosts,
  onlyPassing: boolean,
): Blocker | undefined {
  const instance = reasonedInstance(entry)
  const host = instance.node.name
  const lacking = withoutTag(instance, { tag })
  if (lacking !== undefined) return { kind: 'tag', text: `on ${host}, ${lacking}` }
  const check = decidingCheck(instance, { onlyPassing })
  if (check !== undefined) return { kind: `check ${check.id}`, text: `on ${host}, ${checkText(check)}` }
  const address = instance.service.address || instance.node.address
  if (!isHost(address)) return { kind: 'address', text: `on ${host}, its address ${hostMistake(address)}` }
  if (hosts.abandoned.has(host)) return { kind: 'host', text: abandonedText(host) }
  if (hosts.unconfirmed.has(host) && markOf({ meta: entry.Service.Meta }, 'container') !== undefined) {
    return { kind: 'restart', text: `the agent on ${host} has restarted and has not confirmed its containers yet` }
  }
  if (!instance.checks.some((check) => containerPhase(check) === 'unanswered')) return undefined
  const text = `on ${host}, the port has not accepted a connection yet: the service is still starting, or a firewall is blocking the agent`
  return { kind: 'port', text }
}

function absence(service: string, found: ServiceInstancesShape | undefined): Blocker {
  if (found?.ResultsFilteredByACLs) {
    const text = `your token cannot see the service: it needs service:read on "${service}" and node:read on the service's host`
    return { kind: 'hidden', text }
  }
  if (found?.ProjectsFilteredByACLs) {
    const text = `the service does not exist yet, or your token cannot see it. Set CONSUL_HTTP_TOKEN to a token with service:read on "${service}" and node:read on its host`
    return { kind: 'hidden', text }
  }
  const event = found?.LastEvent ? ` Last event, ${found.LastEvent}` : ''
  return { kind: 'absent', text: `the service is not registered.${thereAre(found?.NearNames ?? [])}${event}` }
}

/** Undefined unless the service of a multi-host project has a container. */
function projectReadiness(service: ProjectServiceShape | undefined): Success | Blocker | undefined {
  const containers = service?.Containers.filter(({ OneOff }) => !OneOff) ?? []
  if (service === undefined || containers.length === 0) return undefined
  const hasFinished = containers.every(({ ExitCode }) => ExitCode === 0)
  if (service.Job && hasFinished) return { text: `has finished on ${shortened(containers.map(({ Host }) => Host))}` }
  const ready = service.Job ? undefined : containers.find(({ Status }) => Status === 'passing')
  if (ready === undefined) {
    const text = shortened(containers.map(({ Name, Host, Text }) => `${Name} on ${Host} (${Text})`))
    return { kind: text, text: `no container is ready: ${text}` }
  }
  const check = ready.Image === '' ? 'health not reported' : 'no health check'
  return { text: `${ready.Health === 'healthy' ? 'is healthy' : `is running (${check})`} on ${ready.Host}` }
}
