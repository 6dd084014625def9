/** The requests of the commands that change a project, with images, volumes, networks and orphans. */
import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import type { ContainerSummary, NetworkDetails } from 'rollcall-core/model/docker-shapes'
import { ComposeUp } from './compose-double.ts'
import type { ComposeRun } from './rolling-bench.ts'

const serviceOf = ({ Labels }: ContainerSummary): string => Labels['com.docker.compose.service'] ?? ''

/** @param services those that the command applies to @throws PluginError */
export async function performCommand(
  run: ComposeRun,
  [command, ...flags]: string[],
  services: string[],
): Promise<void> {
  const { client, project } = run
  const filters = JSON.stringify({ label: { [`com.docker.compose.project=${project.name}`]: true } })
  const all = await client.call<ContainerSummary[]>(
    'GET',
    `/containers/json?all=${Number(command !== 'kill')}&filters=${encodeURIComponent(filters)}`,
  )
  const selected = all.filter((each) => services.includes(serviceOf(each)))
  const replicas = selected.filter(({ Labels }) => Labels['com.docker.compose.oneoff'] !== 'True')
  const orphans = all.filter((each) => flags.includes('--remove-orphans') && !(serviceOf(each) in project.services))
  const removesVolumes = flags.includes('--volumes')
  const active = Object.entries(project.services).filter(([name, { profiles }]) => !profiles || services.includes(name))
  const remove = async (containers: ContainerSummary[]): Promise<void> => {
    for (const { Id } of containers) {
      await client.call('POST', `/containers/${Id}/stop`)
      await client.call('DELETE', `/containers/${Id}?force=1&v=${Number(removesVolumes)}`)
    }
  }
  switch (command) {
    case 'create':
    case 'up': {
      await provideResources(run, services)
      await remove(orphans)
      const up = new ComposeUp('5.5', { ...run, project: { ...project, services: Object.fromEntries(active) } })
      return command === 'create' || flags.includes('--no-start') ? up.create() : up.run()
    }
    case 'run':
      await provideResources(run, services)
      return new ComposeUp('5.5', run).runOnce(services[0]!)
    case 'start':
    case 'stop':
    case 'restart':
      for (const { Id } of replicas) await client.call('POST', `/containers/${Id}/${command}`)
      return
    case 'kill': {
      const signal = flags.find((flag) => flag.startsWith('--signal='))?.slice(2) ?? ''
      for (const { Id } of selected) await client.call('POST', `/containers/${Id}/kill?${signal}`)
      return
    }
    case 'rm':
      // Compose does not trust the states in the list.
      for (const { Id } of replicas)
        if (!(await client.containers.inspect(Id)).State.Running) await client.call('DELETE', `/containers/${Id}`)
      return
    case 'down':
      await remove([...selected, ...orphans])
      for (const { name } of Object.values(project.networks ?? {})) {
        const network = await client.find<NetworkDetails>(`/networks/${name}`)
        if (network && Object.keys(network.Containers ?? {}).length === 0)
          await client.call('DELETE', `/networks/${name}`)
      }
      for (const { name } of removesVolumes ? Object.values(project.volumes ?? {}) : [])
        if (await client.find(`/volumes/${name}`)) await client.call('DELETE', `/volumes/${name}?force=1`)
      return
    default:
      assert.fail(`the Compose double lacks the command "${command}". Add the command to compose-commands.ts`)
  }
}

async function provideResources({ client, project }: ComposeRun, services: string[]): Promise<void> {
  for (const image of new Set(services.map((name) => project.services[name]!.image!))) {
    const path = `/images/create?fromImage=${image.replace(':', '&tag=')}`
    if (!(await client.find(`/images/${image}/json`))) await client.stream({ method: 'POST', path }).then(text)
  }
  for (const [key, { name }] of Object.entries(project.networks ?? {})) {
    if (!services.some((service) => key in (project.services[service]?.networks ?? {}))) continue
    const Labels = { 'com.docker.compose.project': project.name, 'com.docker.compose.network': key }
    if (!(await client.find(`/networks/${name}`))) await client.call('POST', '/networks/create', { Name: name, Labels })
  }
  for (const [key, { name, driver, driver_opts }] of Object.entries(project.volumes ?? {})) {
    const Labels = { 'com.docker.compose.project': project.name, 'com.docker.compose.volume': key }
    const request = { Name: name, Labels, Driver: driver, DriverOpts: driver_opts }
    if (!(await client.find(`/volumes/${name}`))) await client.call('POST', '/volumes/create', request)
  }
}
