/** Turns the inspection of a container into a request for an equal container, without what Docker has generated for the original. Pure. */
import type { ContainerRequest, EndpointSettings } from 'rollcall-core/model/docker-shapes'
import { mountsLabel } from 'rollcall-core/model/labels'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import { notesIn } from 'rollcall-core/model/service-notes'
import { generatedHostnameOf, sharesHostname } from '../../model/hostnames.ts'
import type { Original } from './original.ts'

type Endpoint = EndpointSettings & { DriverOpts?: object | null; GwPriority?: number }

/** @param companions the copies of the containers whose namespaces or volumes the original shares, by the IDs of their originals */
export function copyRequest({ details }: Original, companions = new Map<string, string>()): ContainerRequest {
  const { Id, Config, HostConfig, Mounts, NetworkSettings } = structuredClone(details)
  const Labels = Config.Labels ?? {}
  const shortId = Id.slice(0, 12)
  const isChosen = (address = ''): boolean => notesIn(Labels)?.addresses?.includes(address) === true
  const generatedHostname = generatedHostnameOf(details)
  if (generatedHostname || sharesHostname(HostConfig)) delete Config.Hostname
  // Docker adds the image's ports again, but rejects them in a request.
  if (HostConfig.NetworkMode?.startsWith('container:')) Object.assign(Config, { ExposedPorts: null })
  if (!isChosen(Config.MacAddress)) delete Config.MacAddress

  const withCompanion = (text: string): string => text.replace(/[0-9a-f]{64}/, (id) => companions.get(id) ?? id)
  for (const key of ['NetworkMode', 'PidMode', 'IpcMode'] as const) HostConfig[key] &&= withCompanion(HostConfig[key])
  HostConfig.VolumesFrom &&= HostConfig.VolumesFrom.map(withCompanion)

  const endpoints = Object.entries<Endpoint>(NetworkSettings?.Networks ?? {}).map(([network, endpoint]) => {
    const { Aliases, Links, DriverOpts, GwPriority, IPAMConfig, MacAddress } = endpoint
    const keepsAddress = !(mountsLabel in Labels) || Object.values(IPAMConfig ?? {}).some(isChosen)
    // Before version 1.45 of its API, Docker lists the short ID and the host name as aliases.
    const chosenAliases = Aliases?.filter((alias) => alias !== shortId && alias !== generatedHostname)
    const settings = { Links, DriverOpts, GwPriority, Aliases: chosenAliases }
    return [network, { ...settings, ...(keepsAddress && { IPAMConfig }), ...(isChosen(MacAddress) && { MacAddress }) }]
  })
  const request = {
    ...Config,
    Labels,
    HostConfig,
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(endpoints) },
  }

  // Without its name, an anonymous volume would start empty.
  for (const { Name = '', Destination: Target, RW } of Mounts ?? []) {
    if (!isAnonymousVolume(Name) || requestedMounts(request).some(({ source }) => source === Name)) continue
    const mount = HostConfig.Mounts?.find((each) => each.Target === Target)
    if (mount !== undefined) mount.Source = Name
    else HostConfig.Mounts = [...(HostConfig.Mounts ?? []), { Type: 'volume', Source: Name, Target, ReadOnly: !RW }]
    HostConfig.Binds &&= HostConfig.Binds.filter((bind) => bind !== Target)
  }
  return request
}
