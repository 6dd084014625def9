/**
 * Docker names a container after its ID unless the request has a host name. Programs such as RabbitMQ find their data by that name, so a
 * container that continues with the data of another container keeps the name. A label tells a kept name from the user's `hostname`. Pure.
 */
import type { ContainerDetails, ContainerRequest, Labels } from 'rollcall-core/model/docker-shapes'
import { composeIdentity, hostnameLabel } from 'rollcall-core/model/labels'
import { isJob } from 'rollcall-core/model/revision'

/** Whether the name comes from the host or from another container. Docker may then reject a request with a name. */
export const sharesHostname = ({ UTSMode, NetworkMode }: ContainerRequest['HostConfig']): boolean =>
  Boolean(UTSMode) || /^(host$|container:)/.test(NetworkMode ?? '')

/** The name that Docker has given to this container or to a predecessor. Undefined if the user has set the name. */
export function generatedHostnameOf({ Id, Config }: ContainerDetails): string | undefined {
  const isGenerated = Config.Hostname === Id.slice(0, 12) || Config.Hostname === Config.Labels?.[hostnameLabel]
  return isGenerated ? Config.Hostname : undefined
}

/**
 * The name that belongs to the container's data. Undefined for a job, and for a shared name.
 * @param projectLabels those of all containers of the project
 */
export function hostnameToKeep(
  { Config, HostConfig }: ContainerDetails,
  projectLabels: readonly Labels[],
): string | undefined {
  const service = composeIdentity(Config.Labels)?.service ?? ''
  if (sharesHostname(HostConfig) || isJob(service, [Config.Labels ?? {}, ...projectLabels])) return undefined
  return Config.Hostname
}

/** The user's `hostname` takes precedence. */
export function keepHostname(request: ContainerRequest, hostname: string | undefined): void {
  if (hostname === undefined || request.Hostname || sharesHostname(request.HostConfig)) return
  request.Hostname = hostname
  request.Labels[hostnameLabel] = hostname
}
