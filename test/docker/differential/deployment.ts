/** The ways to run a generated project on the hosts of a cluster. */
import assert from 'node:assert/strict'
import { type HostName, until } from '../hosts.ts'
import type { PrivateHosts } from '../private-hosts.ts'
import { composeFile } from './compose-file.ts'
import type { Project, Service } from './project.ts'

export interface Deployment {
  /** Returns when containers that start later can expect to find the service. */
  start(service: Service): Promise<void>
  /** Runs a shell command on the service's host. */
  type(service: Service, words: string): Promise<string>
  /** Removes all containers and networks that the deployment has created. */
  remove(): Promise<void>
}

/** All services on a host that leaves the project to Docker. */
export function onOneEngine(network: PrivateHosts, project: Project, host: HostName): Deployment {
  const listed = network.hosts.type(host, 'docker exec rollcall-network-1 printenv NETWORK_PROJECTS')
  assert.ok(!listed.includes(project.name), `expected ${host} not to list ${project.name} in --projects`)
  return withCompose(network, project, () => host)
}

/** `docker compose up --no-deps` for each service, on two hosts that list the project in `--projects`. */
export function hostByHost(network: PrivateHosts, project: Project, hosts: readonly [HostName, HostName]): Deployment {
  const deployment = withCompose(network, project, ({ host }) => hosts[host])
  const list = 'docker exec rollcall-registry-1 registry network -token-file=/data/security/tokens/agent || true'
  return {
    ...deployment,
    async start(service) {
      await deployment.start(service)
      // A difference from one engine: other hosts learn of a container only after its start.
      const other = hosts[1 - service.host] as HostName
      const line = new RegExp(` ${service.container} +10\\.`)
      await until(`${other} lists ${service.container}`, async () => line.test(await network.type(other, list)))
    },
  }
}

/**
 * `docker rollcall compose` for each service, with external networks from the context.
 * @param type runs a shell command where the plugin is connected and serves the context
 */
export function throughPlugin(
  network: PrivateHosts,
  project: Project,
  hosts: readonly [HostName, HostName],
  type: (words: string) => Promise<string>,
): Deployment {
  const compose = (words: string) =>
    type(`docker rollcall compose -f - ${words} <<'END'\n${composeFile(project, hosts)}\nEND`)
  const forExternalNetworks = async (verb: string) => {
    for (const { name } of externalNetworksOf(project)) await type(`docker --context rollcall network ${verb} ${name}`)
  }
  return {
    type: (service, words) => network.type(hosts[service.host], words),
    async start(service) {
      if (service === project.services[0]) await forExternalNetworks('create')
      await compose(`up -d ${service.name}`)
    },
    async remove() {
      await compose('down')
      await forExternalNetworks('rm')
    },
  }
}

const externalNetworksOf = ({ networks }: Project) =>
  networks.filter(({ name, isExternal }) => isExternal && name !== 'rollcall')

function withCompose(network: PrivateHosts, project: Project, hostOf: (service: Service) => HostName): Deployment {
  const file = composeFile(project)
  const compose = (host: HostName, words: string) =>
    network.type(host, `docker compose -f - ${words} <<'END'\n${file}\nEND`)
  const externalNetworks = externalNetworksOf(project)
  const forExternalNetworks = (host: HostName, verb: string) =>
    network.type(host, externalNetworks.map(({ name }) => `docker network ${verb} ${name}`).join(' && '))
  const usedHosts = new Set<HostName>()
  return {
    type: (service, words) => network.type(hostOf(service), words),
    async start(service) {
      const host = hostOf(service)
      // Compose requires every external network of the file, whichever service it starts.
      if (!usedHosts.has(host)) await forExternalNetworks(host, 'create')
      usedHosts.add(host)
      await compose(host, `up -d --no-deps ${service.name}`)
    },
    async remove() {
      await Promise.all([...usedHosts].map((host) => compose(host, 'down').then(() => forExternalNetworks(host, 'rm'))))
    },
  }
}
