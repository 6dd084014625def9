/** Decides about the private network and the projects that span hosts, and changes nothing. */
import { holderOf, inspect, isRunning, isTaken } from '../host/engine.ts'
import type { Installation } from '../host/installation.ts'
import { hasTunnel } from '../host/network-container.ts'
import { sayNetworkGuests } from '../host/network-removal.ts'
import { say, sayDetail } from '../host/terminal.ts'
import { isPort } from '../lib/addresses.ts'
import { docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { parseProjects } from './options.ts'
import { type HostDescription, isSecured, type JoinRequest } from './plan.ts'

export function chooseNetwork(request: JoinRequest, { profiles, tunnel }: HostDescription): void {
  const { host, options } = request
  if (options.network === false) {
    sayNetworkGuests(host)
    host.composeFile = host.composeFile.replace(/(^|:)(on-host-)?network\.yml/, '')
  }
  if (options.network && !isSecured(request) && !options.insecure)
    fail(
      '--network: this cluster is unsecured, so any host could join it and reach every container in the private network. Add --secure to secure the cluster, or --insecure to accept the risk',
    )
  if (options.network || host.hasNetwork) checkPorts(host)
  if (!options.network || host.hasNetwork) return
  if (profiles.includes('socket-proxy'))
    fail(
      '--network must create a Docker network, but the socket-proxy profile gives Rollcall read-only access to Docker; remove socket-proxy from COMPOSE_PROFILES in compose/.env, and also remove REGISTRATOR_ENGINE, DOCKER_SOCKET and PROXIED_SOCKET',
    )
  host.composeFile = `${host.composeFile || 'compose.yml'}:${host.usesHostNetwork ? 'on-host-' : ''}network.yml`
  sayDetail(
    `containers on all hosts can reach each other in the Docker network "rollcall"${tunnel ? '' : `; your firewall must allow UDP port ${host.networkPorts.wireGuard} between the hosts`}`,
  )
}

/** An agent that cannot start again would leave this host without DNS. */
function checkPorts(host: Installation): void {
  const {
    dnsBind,
    networkPorts: { dns, wireGuard, listener },
  } = host
  const holder = (port: string): string => holderOf(port) || 'another process'
  for (const port of [dns, wireGuard])
    if (!isPort(port))
      fail(`NETWORK_DNS_PORT and NETWORK_PORT in compose/.env: expected port numbers, received "${port}"`)
  if (!isPort(listener) || listener === dns)
    fail(
      `NETWORK_LISTENER_PORT in compose/.env: expected a port number other than NETWORK_DNS_PORT (${dns}), received "${listener}"`,
    )
  const state = inspect(host.agent, '{{.State.Running}} {{json .Config.Env}}')
  if (
    !(state.startsWith('true ') && state.includes(`"NETWORK_DNS_PORT=${dns}"`)) &&
    isTaken(['tcp', 'udp'], dns, dnsBind)
  )
    fail(
      `${holder(dns)} is using ${dnsBind}:${dns}, which the private network needs for DNS; set NETWORK_DNS_PORT to a free port in compose/.env, then run this script again`,
    )
  // A running network container may hold the port itself, and reports a port that it cannot bind.
  if (isTaken(['tcp', 'udp'], listener, dnsBind) && !isRunning(host.container('network')))
    fail(
      `${holder(listener)} is using ${dnsBind}:${listener}, which the private network needs for its DNS listener; set NETWORK_LISTENER_PORT to a free port in compose/.env, then run this script again`,
    )
  if (!hasTunnel() && isTaken(['udp'], wireGuard))
    fail(
      `${holder(wireGuard)} is using UDP port ${wireGuard}, which the private network needs for WireGuard; set NETWORK_PORT to a free port in compose/.env, allow that port in your firewall, then run this script again. The other hosts learn the new port automatically`,
    )
}

/** @returns the value of NETWORK_PROJECTS */
export function chooseProjects(request: JoinRequest): string {
  const { host } = request
  const { projects } = request.options
  if (!projects) return projects ?? (host.hasNetwork ? parseProjects(host.setting('NETWORK_PROJECTS')) : '')
  if (!isSecured(request))
    fail(
      "--projects: this cluster is unsecured, so any host could join it and impersonate a project's database. Add --secure on each host, which secures an existing cluster without downtime (docs/guides/security.md)",
    )
  if (!host.hasNetwork) fail('--projects requires the private network; add --network')
  if (projects.split(',').includes(host.project))
    fail(`--projects: "${host.project}" is Rollcall's own Compose project; remove it from the list`)
  // Docker 28 and earlier may lack this field.
  if (docker`info --format {{.FirewallBackend.Driver}}`.text().startsWith('nftables'))
    fail(
      '--projects: Docker on this host uses its nftables backend, which blocks traffic from other hosts to the containers of a project. Set "firewall-backend": "iptables" in /etc/docker/daemon.json, run "systemctl restart docker", which restarts all containers, then run this script again',
    )
  say(
    `containers within each of these projects can reach each other on all hosts that list the project: ${projects.replaceAll(',', ', ')}`,
  )
  return projects
}
