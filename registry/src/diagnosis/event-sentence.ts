/** An event of the cluster as a sentence with its cause. */

import { containerPhase, drainingOutput, startedCause, startingOutput } from '../api/container-meta.ts'
import { deploymentDetails, deploymentText, deploymentTone } from '../api/deployment-text.ts'
import { describeCause, isCrash, outageStart } from '../api/event-causes.ts'
import { shownCause } from '../api/secrets.ts'
import { privateNetworkService } from '../model.ts'
import type { LoggedEvent } from '../store/event-log.ts'
import { maintenanceReason, quotedCheck, type Tone } from './health.ts'
import { instanceName } from './instance-names.ts'
import { hostLink, keyAddress, policyLink, projectAddress, roleLink, serviceLink, tokenAddress } from './links.ts'
import { link, type Phrase, time } from './phrase.ts'
import { containerStory } from './projects/container-stories.ts'

/** Names a token, given its accessor. */
export type TokenLink = (accessor: string) => Phrase

/** Names a token by the beginning of its accessor. */
export const shortToken: TokenLink = (accessor) => `token ${accessor.slice(0, 8)}`

/** `web started draining on host2 — its container is being stopped` @param about is not named, since the reader knows it */
export function eventSentence(event: LoggedEvent, tokenLink = shortToken, about?: 'service' | 'host'): Phrase {
  const { words } = storyOf(event)
  const { service, node } = event
  const details = detailsOf(event, tokenLink)
  const aside: Phrase = details.length > 0 && [' ', { span: 'aside', text: ['— ', joined(details)] }]
  const host = node !== '' && about !== 'host' && hostLink(node)
  if (event.deployment !== undefined) {
    const { Project } = event.deployment
    return [link(projectAddress(Project), Project), ': ', words, aside]
  }
  if (event.project !== undefined) {
    const container = link(projectAddress(event.project), event.instance)
    return [container, host && [' on ', host], ' ', words, aside]
  }
  const subject = service === '' ? host : about !== 'service' && serviceLink(service)
  const location = service !== '' && host !== false && [' on ', host]
  const sentence = [subject === false ? startingUpper(words) : [subject, ' ', words], location]
  return [sentence, aside]
}

/** Undefined for events that are neither good nor bad. */
export const eventTone = (event: LoggedEvent): Tone | undefined => storyOf(event).tone

/** The part of the sentence after its subject. */
interface Story {
  tone: Tone | undefined
  words: readonly [string, ...Phrase[]]
}

const story = (tone: Tone | undefined, ...words: Story['words']): Story => ({ tone, words })

function storyOf(event: LoggedEvent): Story {
  const { kind, key, deployment } = event
  const isRepeated = event.count > 1
  switch (kind) {
    case 'service-registered':
      return isRepeated ? story('warn', 're-registered') : story('good', 'registered')
    case 'service-changed':
      return story(undefined, 'changed')
    case 'service-deregistered':
      return story(isCrash(event) ? 'bad' : undefined, 'deregistered')
    case 'check-changed':
      return checkStory(event)
    case 'draining':
      return story('warn', 'started draining')
    case 'container-started':
    case 'container-restarted':
    case 'container-stopped':
    case 'container-finished':
    case 'container-failed':
    case 'container-paused':
    case 'container-unhealthy':
    case 'container-healthy':
    case 'container-removed':
      return story(...containerStory(kind, event.status))
    case 'project-deployment':
    case 'project-move':
    case 'project-restore':
    case 'project-failover':
    case 'project-drain':
      return deployment ? story(deploymentTone(deployment), deploymentText(deployment)) : story(undefined, kind)
    case 'maintenance':
      return story('warn', 'entered maintenance mode')
    case 'maintenance-ended':
      return story('good', 'left maintenance mode')
    case 'member-joined':
      return story('good', 'joined the cluster')
    case 'member-failed':
      return story('bad', 'failed')
    case 'member-returned':
      return isRepeated ? story('warn', 'failed and recovered') : story('good', 'recovered')
    case 'member-left':
      return story(undefined, 'left the cluster')
    case 'tunnel-joined':
      return story('good', 'joined the tunnel')
    case 'tunnel-changed':
      return story(undefined, 'changed its tunnel settings')
    case 'tunnel-left':
      return story(undefined, 'was removed from the tunnel')
    case 'device-added':
      return story(undefined, 'had a device added')
    case 'device-removed':
      return story(undefined, 'had a device removed')
    case 'leader-elected':
      return story('good', 'became the leader')
    case 'server-added':
      return story('good', 'became a server')
    case 'server-removed':
      return story(undefined, 'is no longer a server')
    case 'server-outage':
      return story('bad', 'the cluster had no leader')
    case 'lock-lost':
      return key === ''
        ? story('warn', 'lost more locks')
        : story('warn', 'lost the lock on ', link(keyAddress(key), key))
    case 'token-created':
    case 'policy-created':
    case 'role-created':
    case 'method-created':
      return story(undefined, ...aclPhrase(event), ' was created')
    case 'token-changed':
    case 'policy-changed':
    case 'role-changed':
    case 'method-changed':
      return story(undefined, ...aclPhrase(event), ' was changed')
    case 'token-deleted':
    case 'policy-deleted':
    case 'role-deleted':
    case 'method-deleted':
      return story(undefined, ...aclPhrase(event), ' was deleted')
    case 'token-expired':
      return event.acl === '' ? story(undefined, 'tokens expired') : story(undefined, ...aclPhrase(event), ' expired')
    case 'login':
    case 'logout':
      return story(undefined, `${kind} with auth method ${event.aclName}`)
    case 'events-skipped':
      return story(undefined, 'too many events occurred at once')
    default:
      return story(undefined, unknownText(kind satisfies never))
  }
}

/** `policy ops-read`; a token without a description is named by its accessor. */
function aclPhrase({ kind, acl, aclName }: LoggedEvent): Story['words'] {
  const name = aclName === '' ? acl : aclName
  if (kind.startsWith('method-')) return [`auth method ${name}`]
  if (kind.startsWith('policy-')) return ['policy ', policyLink(name)]
  return kind.startsWith('role-') ? ['role ', roleLink(name)] : ['token ', link(tokenAddress(acl), name)]
}

/** An agent of a newer build may have written `disk-full`. */
const unknownText = (kind: string) => `reported "${kind.replaceAll('-', ' ')}"`

/** Whether a container with a HEALTHCHECK is starting. Such events are written only below level 7. */
export const isStart = ({ cause }: LoggedEvent) =>
  containerPhase({ output: cause }) === 'starting' || cause === startedCause

function checkStory(event: LoggedEvent): Story {
  const { status, check, checkName, count } = event
  if (isStart(event)) {
    if (status === 'passing') return story('good', 'passed its first health check')
    return story(undefined, 'is waiting for its first health check')
  }
  const name = quotedCheck({ name: checkName, id: check })
  switch (status) {
    case 'passing':
      if (count > 1) return story('warn', 'failed check ', name, ' and recovered')
      return story('good', 'passed check ', name, ' again')
    case 'critical':
      return story('bad', 'failed check ', name)
    case 'warning':
      return story('warn', 'got a warning from check ', name)
    default:
      return story('warn', `got the status "${status}" from check `, name)
  }
}

function startingUpper([first, ...rest]: Story['words']): Phrase {
  return [first.charAt(0).toUpperCase() + first.slice(1), ...rest]
}

/** The project's page has all details of a deployment. */
const detailsMax = 3

function detailsOf(event: LoggedEvent, tokenLink: TokenLink): Phrase[] {
  const { kind, count, since, key, by } = event
  if (event.deployment !== undefined) {
    const first = deploymentDetails(event.deployment, detailsMax + 1)
    const rest = event.deployment.Changes.length + Number(event.deployment.Reason !== '') - detailsMax
    return rest > 1 ? [...first.slice(0, detailsMax), `${rest} more services`] : first
  }
  const cause = causeOf(event)
  const why = by === '' ? cause : [cause, cause !== '' && ', ', 'by ', tokenLink(by)]
  // Here `count` is the number of skipped events, not of repetitions.
  if (kind === 'events-skipped') return [`${count.toLocaleString('en-US')} were not recorded`]
  if (kind === 'server-outage') {
    const start = outageStart(event)
    return [count === 1 ? ['last known leader at ', time(start)] : [`${count} times since `, time(start)]]
  }
  if (count === 1 || (kind === 'lock-lost' && key === '')) return why === '' ? [] : [why]
  const repetitions = [repetitionText(kind, count.toLocaleString('en-US')), ' since ', time(since)]
  if (why === '') return [repetitions]
  return [why, repetitions]
}

/** Words for the causes that agents write themselves. */
const ownWords: ReadonlyMap<string, string> = new Map([
  [drainingOutput, 'its container is being stopped'],
  [startingOutput, ''],
  [startedCause, ''],
  ['Agent alive and reachable', ''],
  ['Agent not live or unreachable', 'no other agent can reach it'],
])

/** The cause, with the instance that it is about: a host may have several of a service. */
function causeOf({ kind, cause, service, instance, project }: LoggedEvent): string {
  if (project !== undefined) return cause
  const words = ownWords.get(cause) ?? maintenanceReason({ notes: describeCause(kind, shownCause(cause)) })
  const name = instanceName(instance)
  if (name === service || service === privateNetworkService || words.includes(name)) return words
  return words === '' ? name : `${name}: ${words}`
}

function repetitionText(kind: string, count: string): string {
  const [subject] = kind.split('-', 1)
  if (subject === 'check') return `changed status ${count} times`
  if (subject === 'leader') return `${count} elections`
  if (subject === 'service' || subject === 'member') return `${count} changes`
  if (subject === 'token') return `${count} tokens`
  return `${count} times`
}

const joined = (parts: readonly Phrase[]): Phrase => parts.map((part, at) => (at === 0 ? part : ['; ', part]))
