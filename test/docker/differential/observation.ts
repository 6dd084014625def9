/**
 * Starts a project, notes what each container sees of each other container, and removes the project. The facts have no addresses and no
 * ids, so that deployments can be compared: an address is described by the container and the network at which a connection arrives.
 */
import { until } from '../hosts.ts'
import type { Deployment } from './deployment.ts'
import type { Answers, NameResults, NameTarget } from './program.ts'
import { type Project, type Service, sharedNetworks } from './project.ts'

export interface Observation {
  /** Outcomes by "CLIENT -> SERVER: question". A name that does not exist has no entry. */
  facts: Record<string, string>
  /** Addresses in DNS answers that no container has on an interface. */
  translatedAddresses: string[]
}

interface Container {
  service: Service
  id: string
  addresses: string[]
  log: string
}

export async function observe(project: Project, deployment: Deployment): Promise<Observation> {
  try {
    const containers: Container[] = []
    for (const service of project.services) containers.push(await start(service, deployment))
    return await probe(project, containers, deployment)
  } finally {
    await deployment.remove()
  }
}

async function start(service: Service, deployment: Deployment): Promise<Container> {
  await deployment.start(service)
  return until(`${service.container} listens`, async () => {
    const words = `docker inspect --format '{{.Id}}' ${service.container} && docker logs ${service.container}`
    const log = await deployment.type(service, words)
    const addresses = /^listening (.*)$/m.exec(log)?.[1]?.split(' ')
    if (addresses === undefined) throw new Error(log)
    return { service, id: log.slice(0, 12), addresses, log }
  })
}

async function probe(project: Project, containers: Container[], deployment: Deployment): Promise<Observation> {
  const facts: Observation['facts'] = {}
  const note = (client: Container, server: Container, question: string, outcome: string) => {
    facts[`${client.service.name} -> ${server.service.name}: ${question.replace(server.id, 'ID')}`] = outcome
  }
  const others = (client: Container) => containers.filter((each) => each !== client)
  const run = async <Result>({ service }: Container, command: string, argument: unknown): Promise<Result> => {
    const words = `sh -c 'exec node -e "$PROGRAM" "$@"' sh ${command} '${JSON.stringify(argument)}'`
    return JSON.parse(await deployment.type(service, `docker exec ${service.container} ${words}`))
  }
  const resolved = new Set<string>()
  const answersByName = new Map<Container, Answers[]>()

  const probeNames = async (client: Container) => {
    const targets = others(client).map(
      (server): NameTarget => ({
        awaited: sharedNetworks(client.service, server.service).length > 0 ? server.service.name : undefined,
        names: namesOf(server, project),
      }),
    )
    const results = await run<NameResults>(client, 'names', targets)
    const found = Object.values(results).flatMap((each) => (typeof each === 'string' ? [] : each))
    for (const { address } of found) resolved.add(address)
    answersByName.set(
      client,
      found.map(({ answers }) => answers),
    )
    for (const server of others(client)) {
      const first = new RegExp(`^first ${server.service.name} (.*)$`, 'm').exec(client.log)?.[1]
      if (first !== undefined) note(client, server, 'first connection', first || 'silent')
      for (const name of namesOf(server, project)) {
        const result = results[name] as NameResults[string]
        if (result.length > 0) note(client, server, `name ${name}`, describe(result))
      }
    }
  }
  await Promise.all(containers.map(probeNames))

  // A container must reach no more with the addresses that other containers have or were given.
  const interfaces = containers.flatMap(({ addresses }) => addresses)
  const probeAddresses = async (client: Container) => {
    const byAddress = await run<Answers[]>(client, 'addresses', [...new Set([...resolved, ...interfaces])])
    const all = [...(answersByName.get(client) ?? []), ...byAddress].flatMap((answers) => Object.entries(answers))
    for (const server of others(client)) {
      const open = all.filter(([, answer]) => answer.startsWith(`${server.service.name} in `)).map(([port]) => port)
      note(client, server, 'ports at any address', [...new Set(open)].sort().join(', ') || 'none')
    }
  }
  await Promise.all(containers.map(probeAddresses))
  return { facts, translatedAddresses: [...resolved].filter((address) => !interfaces.includes(address)) }
}

/** Each name of the container, alone and with each network of the project, whether or not it is valid there. */
function namesOf({ service, id }: Container, { networks }: Project): string[] {
  const { name, container, hostname, memberships } = service
  const names = [name, container, id, hostname ?? [], ...memberships.map(({ aliases }) => aliases)].flat()
  return names.flatMap((each) => [each, ...networks.map((network) => `${each}.${network.name}`)])
}

function describe(result: NameResults[string]): string {
  if (typeof result === 'string') return result
  const addresses = result.map(({ reverse, answers }) => {
    const notRefused = Object.entries(answers).filter(([, answer]) => answer !== 'refused')
    return [`reverse: ${reverse || 'none'}`, ...notRefused.map((each) => each.join(': '))].join(', ')
  })
  return addresses.sort().join('; ')
}
