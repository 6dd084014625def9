/**
 * Generates what two people do with a project. Alice's checkout is complete, and Bob's may lack the secrets and certificates of some
 * services. A sequence consists of episodes, such as a push with the commands that deploy it, so that few steps are without effect.
 */
import { Random } from '../../../registry/src/io/random.ts'
import { repository } from './image-registry.ts'
import { composeFileOf, randomProject, type SequenceService, sourcePaths } from './project.ts'

export const users = ['alice', 'bob'] as const
export type User = (typeof users)[number]

export interface ComposeStep {
  kind: 'compose'
  user: User
  args: string
  /** The services that `up` or `run` selects. */
  selected: string[]
}

export type SequenceStep =
  | ComposeStep
  /** Without `content`, deletes the file. */
  | { kind: 'write'; users: readonly User[]; path: string; content: string | undefined }
  | { kind: 'rename'; directory: string }
  | { kind: 'push'; tag: string; version: string }
  /** A pull on a host of the cluster that has never run the project. Nothing happens on the single engine. */
  | { kind: 'unrelated pull'; tag: string }
  | { kind: 'prune'; resource: 'images' | 'networks' | 'containers' }

/** Spellings in `.env` that activate the profile. */
const profileSettings = [
  'COMPOSE_PROFILES=jobs\r\n',
  '\uFEFFCOMPOSE_PROFILES=jobs',
  'COMPOSE_PROFILES="x, jobs"',
  'COMPOSE_PROFILES: jobs',
]

/**
 * @param name the first name of the project directory, and the prefix of the tags
 * @param commandCount the least number of Compose commands. A shorter sequence has the first episodes of a longer sequence
 */
export function generateSequence(seed: number, name: string, commandCount = 9): SequenceStep[] {
  const random = new Random(seed)
  const pick = <T>(...items: T[]): T => random.pick(items) as T
  const project = randomProject(random, name)
  const { db, web, worker } = project
  const services = [db, web, worker]
  const withheld = services.filter(() => random.chance(0.35))
  const steps: SequenceStep[] = []
  let isProfileActive = false

  const active = (): SequenceService[] => (isProfileActive ? services : [db, web])
  const pulled = (): SequenceService[] => active().filter(({ isBuilt }) => !isBuilt)
  const anyUser = (): User => pick(...users)
  const userWithSecrets = (): User => (withheld.some(({ sources }) => sources.includes('secret')) ? 'alice' : anyUser())
  const holders = (service: SequenceService, path: string): readonly User[] =>
    withheld.includes(service) && /secret|certs/.test(path) ? ['alice'] : users

  function write(who: readonly User[], path: string, content = `${name} step ${steps.length}`): void {
    steps.push({ kind: 'write', users: who, path, content })
  }
  function writeComposeFile(): void {
    write(users, 'compose.yml', composeFileOf(project))
  }
  function writeSources(service: SequenceService): void {
    for (const path of sourcePaths(service)) write(holders(service, path), path)
  }
  function edit(service: SequenceService): void {
    for (const path of sourcePaths(service)) write([pick(...holders(service, path))], path)
  }
  function push({ tag }: SequenceService, number = steps.length): void {
    if (tag) steps.push({ kind: 'push', tag, version: `${tag} v${number}` })
  }
  function compose(user: User, args: string, selected: SequenceService[] = []): void {
    steps.push({ kind: 'compose', user, args, selected: selected.map((service) => service.name) })
  }
  function up(options = '', user = userWithSecrets(), service?: SequenceService): void {
    const dependencies = service === web && project.webDependsOnDb && !options.includes('--no-deps') ? [db] : []
    const args = ['up -d', options, service?.name].filter(Boolean).join(' ')
    compose(user, args, service ? [service, ...dependencies] : active())
  }
  function activateProfile(): void {
    write(users, '.env', pick(...profileSettings))
    isProfileActive = true
  }

  const episodes = {
    oneServiceFromBob() {
      for (const service of active()) edit(service)
      up(pick('', '--no-deps', '--no-deps --force-recreate'), 'bob', pick(web, ...services))
    },
    editedFiles() {
      edit(pick(...active()))
      up(pick('', '', '--no-recreate'), anyUser())
    },
    addedAndDeletedFile() {
      const service = active().find(({ sources }) => sources.includes('conf'))
      if (service === undefined) return
      const path = `${service.name}/conf/extra.${pick('conf', 'db', 'py')}`
      write(['alice'], path)
      up('--no-deps', 'alice', service)
      steps.push({ kind: 'write', users: ['alice'], path, content: undefined })
      up('--no-deps', anyUser(), service)
    },
    restart() {
      for (const service of active()) edit(service)
      compose(anyUser(), pick('restart', `restart ${pick(...active()).name}`))
    },
    changedSettings() {
      pick(...active()).setting++
      web.replicas = pick(1, 2, 2)
      writeComposeFile()
      up()
    },
    profile() {
      if (random.chance(0.5)) return compose(userWithSecrets(), '--profile jobs up -d', services)
      activateProfile()
      up()
    },
    movedTag() {
      const service = pick(...pulled())
      // Number 0 rolls the tag back.
      for (const number of pick([steps.length], [steps.length, 0])) {
        push(service, number)
        const pullsFirst = random.chance(0.5)
        if (pullsFirst) compose(anyUser(), pick('pull --ignore-buildable', `pull ${service.name}`))
        up(pullsFirst ? '' : '--pull always')
      }
    },
    otherTag() {
      const service = pick(...pulled())
      service.tag += '-next'
      writeComposeFile()
      // Fails, because the tag does not exist yet.
      if (random.chance(0.3)) compose(anyUser(), `pull ${service.name}`)
      push(service, 0)
      up()
    },
    unrelatedPull() {
      const service = pick(...pulled())
      push(service)
      steps.push({ kind: 'unrelated pull', tag: service.tag as string })
      up(pick('', '--force-recreate'))
    },
    build() {
      if (!active().some(({ isBuilt }) => isBuilt)) return
      if (random.chance(0.75)) write(pick<readonly User[]>(users, ['alice']), 'code/version')
      const options = pick('', '--build', '--build --pull always')
      if (options === '') compose(anyUser(), 'build')
      up(options)
    },
    pruneWhileStopped() {
      const service = pick(db, web)
      const resource = pick('networks', 'networks', 'images', 'containers')
      compose(anyUser(), `stop ${service.name}`)
      steps.push({ kind: 'prune', resource })
      if (resource !== 'containers' && random.chance(0.5)) compose(userWithSecrets(), `start ${service.name}`)
      else up('', 'alice')
    },
    downAndUp() {
      compose(anyUser(), pick('down', '--profile jobs down', '--profile jobs down -v'))
      if (random.chance(0.5)) push(db)
      if (random.chance(0.6)) steps.push({ kind: 'prune', resource: 'images' })
      up()
    },
    renamedService() {
      const service = pick(db, web)
      service.name += '2'
      writeSources(service)
      writeComposeFile()
      up('--remove-orphans')
    },
    renamedDirectory() {
      compose(anyUser(), '--profile jobs down')
      steps.push({ kind: 'rename', directory: `${name}-renamed` })
      up('', 'alice')
      if (project.name !== undefined || !db.data.includes('data')) return
      // The plugin refuses to start with an empty ./data, so the user restores the project's name.
      project.name = name
      writeComposeFile()
      up()
    },
    oneOffCommand() {
      edit(db)
      compose(userWithSecrets(), `run --rm -T ${db.name} busybox sh -c 'exit ${pick(0, 3)}'`, [db])
    },
  }

  write(users, 'code/Dockerfile', `FROM ${repository}:base\nCOPY version /version\n`)
  write(users, 'code/version')
  for (const service of services) {
    writeSources(service)
    push(service, 0)
  }
  writeComposeFile()
  if (random.chance(0.3)) activateProfile()
  up('', 'alice')
  // Only some projects have something to build, so builds get more chances.
  for (const episode of random.shuffle([...Object.values(episodes), episodes.build, episodes.build]))
    if (steps.filter(({ kind }) => kind === 'compose').length < commandCount - 1) episode()
  compose(anyUser(), '--profile jobs down -v')
  return steps
}
