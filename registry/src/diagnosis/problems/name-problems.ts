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
        applications.set(service.name, (applications.get(service.name) ?? new Map()).set(key, service))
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
          `${count(all.length, 'name')} each stand for several applications`,
          all.map(([name]) => name),
          isByImage ? 'registry names' : undefined,
        ),
    ),
    ...collapseAbove([...apart.values()], takenName, (all) =>
      many(
        'taken-names',
        `${count(all.length, 'application')} do not have their names`,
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
    label: 'See the instances',
    command: `registry services ${shellWord(service)}`,
  }
  return { id: `${kind}/${serviceAddress(service)}`, topic: 'services', tone: 'warn', service, next }
}

const allServices = { address: address('services'), label: 'See the services' }

function many(id: string, title: string, names: readonly string[], command = 'registry services'): Problem {
  const next = { ...allServices, command }
  return { id, topic: 'services', tone: 'warn', title, detail: `${shortened(names)}.`, next }
}

const imageOf = (service: Service) => markOf(service, 'image')?.replace(/^.*\/|[:@][^/]*$/g, '')
const described = (service: Service) => `${markOf(service, 'application') ?? imageOf(service)} on ${service.node}`

function mixedName(name: string, services: readonly Service[], { naming }: ClusterState): Problem {
  const byProject =
    naming.scheme === 'image' &&
    phrase` ${code('registry names both')} names containers of Compose after their projects.`
  return {
    ...aboutService('mixed-name', name),
    title: `${name} stands for ${services.length} applications`,
    detail: phrase`A program that asks for it reaches any of them: ${shortened(services.map(described))}. Give each a ${code('SERVICE_NAME')}: one of its own, or the same if they belong together.${byProject}`,
  }
}

function takenName(service: Service): Problem {
  const taken = markOf(service, 'takenName')
  return {
    ...aboutService('taken-name', service.name),
    host: service.node,
    title: `Two applications want the name ${taken}`,
    detail: phrase`Another project, image or port had it first, so ${described(service)} is called ${service.name}. Give it a ${code('SERVICE_NAME')}, or its project another ${code('name:')}; if both are one application, give both ${code(`SERVICE_NAME=${taken}`)}. If the other one is gone, restart this one.`,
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
    title: `${alias} leads to containers of several projects on ${node}`,
    detail: phrase`Docker gives each container in the network rollcall the name of its Compose service, so ${service.name} may reach the ${alias} of another project. Leave a project's own parts out of that network, or call the service differently.`,
    next: { address: hostAddress(node), label: 'See the host', command: 'docker network inspect rollcall', on: node },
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
      title: `Programs still ask for former names: ${names}`,
      detail: phrase`The latest was ${latest.client} on ${latest.node}, for ${latest.name}, ${time(latest.askedAt, 'ago')}. These names end with ${code('registry names project')}.`,
      next: { ...allServices, command: 'registry names' },
    },
  ]
}
