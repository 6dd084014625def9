/**
 * The project of a sequence: `db` has data, `web` may be built and replicated, and `worker` has a profile.
 * A service's files are in the directory of its name, and appear below /mnt with the same paths.
 */
import type { Random } from '../../../registry/src/io/random.ts'
import { repository, sequenceLabel } from './image-registry.ts'

/** The read-only sources: two directories, a mounted file, a secret and a config. */
const sources = ['conf', 'certs', 'site.conf', 'secret', 'config'] as const
const dataMounts = { data: './data:/mnt/data', volume: 'rows:/mnt/volume', anonymous: '/mnt/anonymous' }

export interface SequenceService {
  name: string
  /** The image's tag in the registry. A built service may have none. */
  tag: string | undefined
  isBuilt: boolean
  host: string | undefined
  replicas: number
  /** The value of an environment variable. */
  setting: number
  sources: (typeof sources)[number][]
  data: (keyof typeof dataMounts)[]
}

export interface SequenceProject {
  /** The key `name`. Without it, the directory names the project. */
  name: string | undefined
  db: SequenceService
  web: SequenceService
  worker: SequenceService
  webDependsOnDb: boolean
}

export function randomProject(random: Random, name: string): SequenceProject {
  const service = (role: string, settings: Partial<SequenceService>): SequenceService => ({
    name: role,
    tag: `${name}-${role}`,
    isBuilt: false,
    host: random.pick([undefined, 'host1', 'host2']),
    replicas: 1,
    setting: 0,
    sources: random.shuffle(sources).slice(0, random.between(1, 4)),
    data: [],
    ...settings,
  })
  const built = (): Partial<SequenceService> => ({ isBuilt: true, ...(random.chance(0.5) && { tag: undefined }) })
  return {
    name: random.chance(0.25) ? name : undefined,
    db: service('db', {
      host: random.pick(['host1', 'host2', 'host2', 'host3']),
      data: random.shuffle(['data', 'volume', 'anonymous'] as const).slice(0, random.between(1, 3)),
    }),
    web: service('web', random.chance(0.5) ? built() : {}),
    worker: service('worker', random.pick([{}, { tag: `${name}-db` }, built()]) ?? {}),
    webDependsOnDb: random.chance(0.5),
  }
}

/** The paths of a service's files in a complete checkout. */
export function sourcePaths({ name, sources }: SequenceService): string[] {
  const entries: Record<string, string[]> = { conf: ['conf/app.yml', 'conf/sites/a b.txt'], certs: ['certs/key.pem'] }
  return sources.flatMap((source) => entries[source] ?? source).map((path) => `${name}/${path}`)
}

export function composeFileOf({ name, db, web, worker, webDependsOnDb }: SequenceProject): string {
  const labels = { [sequenceLabel]: 'true' }
  const files = (kind: 'secret' | 'config'): object =>
    Object.fromEntries(
      [db, web, worker]
        .filter((service) => service.sources.includes(kind))
        .map((service) => [service.name, { file: `./${service.name}/${kind}` }]),
    )
  return JSON.stringify({
    name,
    services: {
      [db.name]: definitionOf(db),
      [web.name]: { ...definitionOf(web), depends_on: webDependsOnDb ? [db.name] : undefined },
      [worker.name]: { ...definitionOf(worker), profiles: ['jobs'] },
    },
    networks: { default: { labels } },
    volumes: { rows: { labels } },
    secrets: files('secret'),
    configs: files('config'),
  })
}

function definitionOf({ name, tag, isBuilt, host, replicas, setting, sources, data }: SequenceService): object {
  const references = (kind: 'secret' | 'config'): object[] | undefined =>
    sources.includes(kind) ? [{ source: name, target: `/mnt/${kind}` }] : undefined
  const binds = sources.filter((source) => source !== 'secret' && source !== 'config')
  return {
    image: tag && `${repository}:${tag}`,
    build: isBuilt ? './code' : undefined,
    labels: { 'rollcall.host': host },
    environment: { SETTING: setting },
    deploy: { replicas },
    volumes: [
      ...binds.map((source) => `./${name}/${source}:/mnt/${source}:ro`),
      ...data.map((kind) => dataMounts[kind]),
    ],
    secrets: references('secret'),
    configs: references('config'),
  }
}
