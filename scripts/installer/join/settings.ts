/** Derives this host's settings from the options, compose/.env and the host, and writes the settings. */
import { readdirSync, statSync } from 'node:fs'
import { daemonFile } from '../host/daemon-file.ts'
import { hasImage, remapsUsers } from '../host/engine.ts'
import { textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { isForPlugin, say, sayDetail } from '../host/terminal.ts'
import { familyOf, isNodeName, urlHost } from '../lib/addresses.ts'
import { command, docker } from '../lib/command.ts'
import { parseProfiles } from '../lib/env-file.ts'
import { fail } from '../lib/errors.ts'
import { chooseAddresses, chooseDnsAddress, useIpv6 } from './addresses.ts'
import type { Addresses, HostDescription, JoinPlan, JoinRequest } from './plan.ts'
import { chooseTunnelAddresses, chooseTunnelRole } from './tunnel-settings.ts'

/** Also sets the name, the addresses, the project and the Compose files of the installation. */
export async function describeHost(request: JoinRequest): Promise<HostDescription> {
  const { host, options } = request
  host.name = options.name || host.name || command`hostname -s`.text() || command`hostname`.text()
  if (!isNodeName(host.name))
    fail(
      `"${host.name}" is not a valid node name; use --name to choose a name that contains only letters, digits and dashes`,
    )
  const addresses = await chooseAllAddresses(request)
  sayDetail(`the DNS address for containers is ${host.dnsBind}`)
  const socket = findSocket(host)
  const profiles = chooseProfiles(request)
  const servers = options.servers || host.setting('SERVERS')
  if (!/^([1-9]\d{0,3})?$/.test(servers))
    fail(`SERVERS in compose/.env: expected a number of at least 1, received "${servers}"`)
  const projectsWithData = host.projectsWithData()
  chooseProject(host, projectsWithData)
  chooseAgentNetwork(host, profiles)
  return { ...addresses, socket, profiles, servers, hasData: projectsWithData.length > 0, isAgentNew: isAgentNew(host) }
}

/** An agent writes node.json at its first start. Data that cannot be read counts as used. */
function isAgentNew({ agent, project }: Installation): boolean {
  const [volume] = docker`volume ls -q --filter label=com.docker.compose.project=${project}
    --filter label=com.docker.compose.volume=registry-data`.lines()
  if (!agent && !volume) return true
  // An override file may keep the data outside the volume.
  const data = agent ? ['--volumes-from', agent] : ['-v', `${volume}:/data`]
  const check = docker`run --rm --network none ${data} --entrypoint sh rollcall/registry
    -c 'cd /data && [ ! -e node.json ] && [ ! -e raft ] && echo unused'`
  return hasImage('rollcall/registry') && check.text() === 'unused'
}

async function chooseAllAddresses(request: JoinRequest): Promise<Pick<HostDescription, keyof Addresses | 'tunnel'>> {
  const { host, options } = request
  const { role, joinIp } = await chooseTunnelRole(request)
  if (role) return chooseTunnelAddresses(request, role)
  const { explanation, ...addresses } = chooseAddresses(host, { joinIp, publicIp: options.publicIp })
  sayDetail(explanation)
  chooseDnsAddress(host)
  return { ...addresses, tunnel: undefined }
}

function findSocket(host: Installation): string {
  // With /dev/null, only the socket proxy has the socket (see .env.example).
  const saved =
    host.setting('DOCKER_SOCKET') === '/dev/null' ? host.setting('PROXIED_SOCKET') : host.setting('DOCKER_SOCKET')
  const socket = saved || /^unix:\/\/(.*)/.exec(process.env.DOCKER_HOST ?? '')?.[1] || '/var/run/docker.sock'
  if (!statSync(socket, { throwIfNoEntry: false })?.isSocket())
    fail(
      `the registrator needs the Docker socket, but there is no socket at ${socket}; set DOCKER_SOCKET=PATH in compose/.env`,
    )
  return socket
}

function chooseProfiles({ host, options: { demos } }: JoinRequest): string[] {
  const saved = parseProfiles(host.setting('COMPOSE_PROFILES'))
  if (demos.length === 0) return saved
  return [...new Set([...saved.filter((name) => !/^(app|client)$/.test(name)), ...demos])].sort()
}

/** A host that has Rollcall's data keeps the Compose project of that data. */
function chooseProject(host: Installation, projectsWithData: string[]): void {
  if (projectsWithData.includes(host.project)) return
  host.project = projectsWithData[0] || host.setting('COMPOSE_PROJECT_NAME') || 'rollcall'
  if (projectsWithData.length > 0)
    say(`keeping the Compose project name "${host.project}", because this host's agent and data belong to that project`)
}

/** Before Docker 29, a container needs the userland proxy to reach the ports that are published from another network. */
export function lacksUserlandProxy(): boolean {
  const hasFlag = (id: string): boolean =>
    textOf(`/proc/${id}/comm`) === 'dockerd\n' &&
    textOf(`/proc/${id}/cmdline`).split('\0').includes('--userland-proxy=false')
  const isOff = /"userland-proxy"\s*:\s*false/.test(textOf(daemonFile)) || readdirSync('/proc').some(hasFlag)
  return isOff && (Number.parseInt(docker`version --format {{.Server.Version}}`.text(), 10) || 0) < 29
}

function chooseAgentNetwork(host: Installation, profiles: readonly string[]): void {
  if (familyOf(host.publicIp) === 6) useIpv6(host, profiles)
  if (!host.composeFile && lacksUserlandProxy()) {
    if (host.hasSettings)
      say(
        "warning: Docker's userland proxy is disabled, so health checks of containers on this host will fail, and containers in user-defined networks cannot resolve names. To fix this, set COMPOSE_FILE=host-network.yml in compose/.env, and allow ports 8300 to 8302 and 8500 in your firewall",
      )
    else {
      host.composeFile = 'host-network.yml'
      say("Docker's userland proxy is disabled, so the agent will use the host network (compose/host-network.yml)")
    }
  }
  if (host.usesHostNetwork && remapsUsers())
    fail(
      "the agent must use the host network here (compose/host-network.yml), which is not possible with userns-remap. Either remove userns-remap from /etc/docker/daemon.json, or give the host an IPv4 address and enable Docker's userland proxy",
    )
}

const settingsOf = ({
  host,
  joinIp,
  servers,
  readReplica,
  socket,
  profiles,
  projects,
  allowFrom,
}: JoinPlan): [key: string, value: string][] =>
  Object.entries({
    NODE_NAME: host.name,
    PUBLIC_IP: urlHost(host.publicIp),
    JOIN_IP: joinIp,
    SERVERS: servers,
    READ_REPLICA: readReplica,
    WITNESS: host.isWitness ? 'yes' : '',
    DNS_BIND: host.dnsBind,
    RECURSOR: host.setting('RECURSOR'),
    HTTP_BIND: host.setting('HTTP_BIND'),
    ALLOW_FROM: allowFrom,
    DOCKER_GID: host.setting('DOCKER_GID') || `${statSync(socket).gid}`,
    DOCKER_SOCKET: host.file.values.DOCKER_SOCKET ?? (/^(\/var)?\/run\/docker\.sock$/.test(socket) ? '' : socket),
    COMPOSE_PROFILES: profiles.join(),
    COMPOSE_PROJECT_NAME: host.project === 'compose' && !host.setting('COMPOSE_PROJECT_NAME') ? '' : host.project,
    COMPOSE_FILE: host.composeFile,
    NETWORK_PROJECTS: projects,
  })

export const describeSettings = (plan: JoinPlan): string =>
  settingsOf(plan)
    .map(([key, value]) => value && `${key}=${value} `)
    .join('')

export function writeSettings(plan: JoinPlan): void {
  const { host } = plan
  // A new file gets an empty JOIN_IP, because users look for that line.
  const changes = settingsOf(plan).filter(
    ([key, value]) =>
      host.setting(key) !== value || host.file.ambiguous.has(key) || (key === 'JOIN_IP' && !host.hasSettings),
  )
  // Existing hosts keep the tags of their services (decision 30).
  if (!host.hasSettings || (isForPlugin && !plan.hasData && host.file.values.REGISTRATOR_LABELS === undefined))
    changes.push(['REGISTRATOR_LABELS', 'traefik,prometheus'])
  if (changes.length > 0) host.write(Object.fromEntries(changes))
  sayDetail(changes.length > 0 ? `wrote compose/.env: ${describeSettings(plan)}` : 'compose/.env is unchanged')
}
