/** Names that may lead to the wrong application, and programs that still ask for former names. */
import { markOf } from '../../api/container-meta.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Service } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { address, hostAddress, serviceAddress } from '../links.ts'
import { code, phrase, time } from '../phrase.ts'
import { collapseAbove, type Problem } from './problem.ts'

export function nameProblems(state: ClusterState): Problem[] {
  const isByImage = state.naming.scheme === 'image'
  const applications = new Map<string, Map<string, Service>>()
  const apart = new Map<string, Service>()
  const aliases = new Map<string, Service>()
  for (const host of state.hosts) {
    for (const { service } of host.instances) {
      const application = markOf(service, 'application')
      if (application !== undefined && (isByImage || markOf(service, 'newName') === undefined)) {
        // With names of images, `web1` and `web2` of one project are meant to be one service.
        const key = isByImage ? application.replace(/( of .*)\/.*/, '$1') : application
        applications.getOrInsert(service.name, new Map()).set(key, service)
      }
      const [taken, alias] = [markOf(service, 'takenName'), markOf(service, 'sharedAlias')]
      if (taken !== undefined && !apart.has(`${taken} ${application}`)) apart.set(`${taken} ${application}`, service)
      if (alias !== undefined) aliases.set(`${service.node} ${alias}`, service)
    }
  }
  // A name chosen for another image may collide with a container's default name.
  for (const { service } of isByImage ? [] : state.hosts.flatMap(({ instances }) => instances)) {
    const known = markOf(service, 'application') === undefined ? applications.get(service.name) : undefined
    const image = imageOf(service)
    if (known && image && ![...known.values()].some((each) => imageOf(each) === image)) known.set(image, service)
  }
  const mixed = [...applications].filter(([, each]) => each.size > 1)
  return [
    ...collapseAbove(
      mixed,
      ([name, each]) => mixedName(name, [...each.values()], state),
      (all) =>
        many(
          'mixed-names',
          `${count(all.length, 'name')} are each shared by several applications`,
          all.map(([name]) => name),
          isByImage ? 'registry names' : undefined,
        ),
    ),
    ...collapseAbove([...apart.values()], takenName, (all) =>
      many(
        'taken-names',
        `${count(all.length, 'application')} were renamed because their names were taken`,
        all.map(({ name }) => name),
      ),
    ),
    ...[...aliases.values()].map(sharedAlias),
    ...formerNames(state),
  ]
}

function aboutService(kind: string, service: string): Pick<Problem, 'id' | 'topic' | 'tone' | 'service' | 'next'> {
  const next = {
    address: serviceAddress(service),
    label: 'View instances',
    command: `registry services ${shellWord(service)}`,
  }
  return { id: `${kind}/${serviceAddress(service)}`, topic: 'services', tone: 'warn', service, next }
}

const allServices = { address: address('services'), label: 'View services' }

function many(id: string, title: string, names: readonly string[], command = 'registry services'): Problem {
  const next = { ...allServices, command }
  return { id, topic: 'services', tone: 'warn', title, detail: `${shortened(names)}.`, next }
}

const imageOf = (service: Service) => markOf(service, 'image')?.replace(/^.*\/|[:@][^/]*$/g, '')
const described = (service: Service) => `${markOf(service, 'application') ?? imageOf(service)} on ${service.node}`

function mixedName(name: string, services: readonly Service[], { naming }: ClusterState): Problem {
  const byProject =
    naming.scheme === 'image' &&
    phrase` To include the project name in the service names of Compose containers, run ${code('registry names both')} on any host.`
  return {
    ...aboutService('mixed-name', name),
    title: `${name} is shared by ${services.length} applications`,
    detail: phrase`A DNS query for this name can return any of them: ${shortened(services.map(described))}. Give each application a different ${code('SERVICE_NAME')}. If they are one service, give them the same ${code('SERVICE_NAME')}.${byProject}`,
  }
}

function takenName(service: Service): Problem {
  const taken = markOf(service, 'takenName')
  return {
    ...aboutService('taken-name', service.name),
    host: service.node,
    title: `Two applications claim the name ${taken}`,
    detail: phrase`Another project, image or port had the name first, so ${described(service)} is registered as ${service.name}. Set ${code('SERVICE_NAME')} on the container, or change the ${code('name:')} of its project. If both are the same application, set ${code(`SERVICE_NAME=${taken}`)} on both. If the other application no longer exists, restart this container.`,
  }
}

function sharedAlias(service: Service): Problem {
  const { node } = service
  const alias = markOf(service, 'sharedAlias')
  return {
    id: `shared-alias/${hostAddress(node)}/${alias}`,
    topic: 'docker',
    tone: 'warn',
    host: node,
    title: `${alias} resolves to containers from several projects on ${node}`,
    detail: phrase`On the rollcall network, Docker resolves each container by its Compose service name, so ${service.name} might connect to another project's ${alias}. Keep a project's internal services off that network, or rename the service.`,
    next: { address: hostAddress(node), label: 'View host', command: 'docker network inspect rollcall', on: node },
  }
}

function formerNames({ naming: { uses } }: ClusterState): Problem[] {
  const [latest] = uses
  if (latest === undefined) return []
  const names = shortened([...new Set(uses.map(({ name }) => name))])
  return [
    {
      id: 'former-names',
      topic: 'services',
      tone: 'warn',
      title: `Applications still query old service names: ${names}`,
      detail: phrase`The most recent query was for ${latest.name}, from ${latest.client} on ${latest.node}, ${time(latest.askedAt, 'ago')}. The old names will stop resolving when you run ${code('registry names project')} on any host.`,
      next: { ...allServices, command: 'registry names' },
    },
  ]
}
