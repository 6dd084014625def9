/**
 * Recognizes the databases whose current images declare no volume, so that they save to the container's own layer unless the Compose file
 * mounts something. In doubt, takes the data for mounted. Pure.
 */
import { posix } from 'node:path'
import { programNameOf } from 'registry/database-ports'
import { pathsOfOptions } from './database-data.ts'
import type { ComposeService } from './placement/compose-project.ts'
import { contains } from './placement/project-data.ts'

/** By the last part of the image's name. */
const dataPaths = new Map([
  ['redis', '/data'],
  ['redis-stack', '/data'],
  ['redis-stack-server', '/data'],
  ['valkey', '/data'],
  ['valkey-bundle', '/data'],
  ['elasticsearch', '/usr/share/elasticsearch/data'],
  ['opensearch', '/usr/share/opensearch/data'],
  ['meilisearch', '/meili_data'],
  ['qdrant', '/qdrant/storage'],
])

/** The directory in which the service's database saves, unless the definition mounts it. Knows nothing of the image's own volumes. */
export function unmountedDataPathOf(service: ComposeService): string | undefined {
  const { image = '', volumes = [], tmpfs = [], volumes_from = [], working_dir } = service
  const name = programNameOf(image)
  const isRedis = /^(redis|valkey)/.test(name)
  if (!dataPaths.has(name) || volumes_from.length > 0 || (isRedis && !runsSavingRedis(service))) return undefined
  const defaultPath = /(^|\/)bitnami\w*\//.test(image) ? `/bitnami/${name}/data` : (dataPaths.get(name) as string)
  const path = (isRedis && (pathsOfOptions(service, ['--dir']).at(-1) ?? working_dir)) || defaultPath
  const written = volumes.flatMap(({ target, read_only }) => (read_only ? [] : target))
  const mayBeConfigured = !isRedis || /\.conf\b/.test(commandLineOf(service))
  if (mayBeConfigured && written.length > 0) return undefined
  const targets = [...written, ...[tmpfs].flat().map((entry) => entry.replace(/:.*/, ''))]
  return targets.some((target) => contains(posix.resolve('/', target), path)) ? undefined : path
}

/** For an image that no host has yet. */
export const isKnownToDeclareVolume = ({ image = '' }: ComposeService): boolean =>
  /(^|\/)(redis:[1-7]|valkey:7)\b/.test(image)

/** Whether the service runs the server, and leaves its snapshots or its log of writes on. */
function runsSavingRedis(service: ComposeService): boolean {
  const line = commandLineOf(service)
  const isServer = /^($|-|\S+\.conf\b)|\b(redis|valkey)-server\b/.test(line) && !line.includes('--sentinel')
  return isServer && (!/--save\s+(""|'')/.test(line) || /--appendonly\s+["']?yes/.test(line))
}

/** Includes the variables in which the images accept further options. */
function commandLineOf({ entrypoint, command, environment = {} }: ComposeService): string {
  const words = [...(entrypoint ?? []), ...(command ?? [])].map((word) => word || '""')
  const variables = ['REDIS_ARGS', 'REDIS_EXTRA_FLAGS', 'VALKEY_EXTRA_FLAGS'].flatMap((name) => environment[name] ?? [])
  return [...words, ...variables].join(' ')
}
