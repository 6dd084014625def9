/** What a copy of a container needs, and only the Compose file knows. The plugin keeps the notes in a label. Field names are stored. Pure. */

import { posix } from 'node:path'
import * as z from 'zod/mini'
import type { Labels } from './docker-shapes.ts'
import { isFenced } from './failover/failover-policy.ts'
import { hasSchedule } from './jobs/job-labels.ts'
import type { ComposeProject, ComposeSecret, ComposeService } from './placement/compose-project.ts'
import { jsonLabel } from './stored-json.ts'

interface ServiceNotes {
  platform?: string | undefined
  placement?: NonNullable<ComposeService['deploy']>['placement']
  /** The secrets and configs without a file, which Compose copies into the container. */
  injectedPaths?: string[]
  /** The addresses that the file sets. Docker reports generated addresses in the same fields. */
  addresses?: string[]
  /** Whether the service has `post_start` or `pre_stop`, which only Compose runs. */
  hasHooks?: boolean
  /** Whether the service has `order: stop-first`, and so must never run twice. */
  stopsFirst?: boolean
}

const notesLabel = 'rollcall.deploy.service'
const notesSchema = z.partial(
  z.object({
    platform: z.string(),
    placement: z.object({ constraints: z.optional(z.array(z.string())) }),
    injectedPaths: z.array(z.string()),
    addresses: z.array(z.string()),
    hasHooks: z.boolean(),
    stopsFirst: z.boolean(),
  }),
)

/** Undefined for a container that plain Compose has created. */
export const notesIn = (labels: Labels): ServiceNotes | undefined =>
  jsonLabel<ServiceNotes>(labels, notesLabel, notesSchema)

/** Why a running container cannot be replaced by a copy that starts first. */
export function obstacleToOverlap(labels: Labels, service: string): string | undefined {
  const { hasHooks, stopsFirst } = notesIn(labels) ?? {}
  if (hasHooks) return `only Compose can run the post_start and pre_stop hooks of ${service}`
  if (isFenced(labels)) return `${service} is exclusive, and must not run twice`
  return stopsFirst ? `${service} has order: stop-first, and must not run twice` : undefined
}

/** The secrets and configs without a file, by their paths in the service's containers. */
export function injectedSecretsOf(project: ComposeProject, name: string): Map<string, ComposeSecret> {
  const injected = (kind: 'configs' | 'secrets', directory: string): [string, ComposeSecret][] =>
    (project.services[name]?.[kind] ?? [])
      .filter(({ source }) => project[kind]?.[source]?.file === undefined)
      .map(({ source, target }) => [posix.resolve(directory, target || source), project[kind]?.[source] ?? {}])
  return new Map([...injected('configs', '/'), ...injected('secrets', '/run/secrets')])
}

export function notesLabelOf(project: ComposeProject, name: string): Labels {
  const service = project.services[name] ?? {}
  const endpoints = Object.values(service.networks ?? {})
  // Compose writes no file for an empty secret. Only a job gets a new container when that changes.
  const secrets = [...injectedSecretsOf(project, name)].filter(
    ([, { content }]) => content !== '' || !hasSchedule(service.labels),
  )
  const notes: ServiceNotes = {
    platform: service.platform,
    placement: service.deploy?.placement,
    injectedPaths: secrets.map(([path]) => path),
    addresses: [
      service.mac_address,
      ...endpoints.flatMap((each) => [each?.ipv4_address, each?.ipv6_address, each?.mac_address]),
    ].flatMap((address) => address?.toLowerCase() ?? []),
    hasHooks: Boolean(service.post_start?.length || service.pre_stop?.length),
    stopsFirst: service.deploy?.update_config?.order === 'stop-first',
  }
  return { [notesLabel]: JSON.stringify(notes) }
}
