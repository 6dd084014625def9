/** Takes this host out of its cluster, and uninstalls Rollcall. Each plan says what will happen, asks, and returns its phases. */
import { existsSync } from 'node:fs'
import { askCluster, savedState, sayWhatIf } from '../host/agent.ts'
import { daemonBackup } from '../host/daemon-file.ts'
import { endStandby, hasStandby } from '../host/dns-standby.ts'
import { removePlugin } from '../host/docker-plugin.ts'
import { inspect, removeContainer } from '../host/engine.ts'
import { removeEntryPoint, removeTraefik } from '../host/entry-containers.ts'
import { permits } from '../host/files.ts'
import { removeCommands } from '../host/host-commands.ts'
import type { Installation } from '../host/installation.ts'
import { endNetwork, networkGuests, sayKeptEntry, sayNetworkGuests } from '../host/network-removal.ts'
import { applyPhases, isForPlugin, patiently, say } from '../host/terminal.ts'
import { docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { type Phase, phase } from '../lib/phases.ts'
import { linesOf } from '../lib/text.ts'
import { within } from '../lib/waiting.ts'
import { announceDockerDns, undoDockerDns } from './docker-dns.ts'
import {
  ownContainers,
  ownVolumes,
  programServices,
  purge,
  sayKeptProjects,
  sayWhatGoes,
  sayWhatStays,
} from './inventory.ts'
import type { LeaveOptions } from './options.ts'
import { confirmRemoval, sayJoinAddresses, weighRemoval } from './risks.ts'
import { forgetBackupSettings, forgetSecrets, saySavedToken } from './secrets.ts'

interface Membership {
  /** The token with which the agent can leave; empty for its own token. Undefined if the agent has left or does not respond. */
  token?: string
  /** The address of a member that stays. */
  otherMember?: string
  risk?: string
}

const hasExited = (agent: string): boolean => !['running', 'restarting'].includes(inspect(agent, '{{.State.Status}}'))

export async function leaveHere(host: Installation, agent: string, options: LeaveOptions): Promise<void> {
  const hasContainers = ownContainers(host).length > 0
  const isInstalled = hasContainers || ownVolumes(host).length > 0 || host.hasSettings
  const membership = hasContainers ? await examineMembership(host, agent, options) : {}
  let dnsAdvice = ''
  const undoDns = async (): Promise<void> => {
    dnsAdvice = await undoDockerDns(host, options)
  }
  let isForgotten = false
  const forget = async (): Promise<void> => {
    isForgotten = await forgetSecrets(host, options.purges)
  }
  const phases = [
    hasContainers ? planDeparture(host, agent, options, membership) : planCleanup(host, options, isInstalled),
    phase("Delete the cluster's secrets, if a remaining member has confirmed that it has them", forget, isInstalled),
    phase('Remove the commands "registry" and "registrator"', removeCommands),
    phase('Remove "docker rollcall"', removePlugin),
    phase(
      `${options.restoresDns ? 'Restore' : 'Check'} Docker's DNS servers`,
      undoDns,
      isInstalled || options.restoresDns || existsSync(daemonBackup),
    ),
    phase("Delete Rollcall's data, images and settings", () => purge(host), options.purges),
  ]
  await applyPhases(phases.flat(), options.isDryRun)
  if (options.isDryRun) return
  if (isInstalled) sayWhatStays(host, options.purges, isForgotten)
  else sayKeptProjects()
  if (dnsAdvice) say(dnsAdvice)
  const { otherMember } = membership
  // The users of the plugin add and replace hosts with its commands.
  if (!otherMember || isForPlugin) return
  sayJoinAddresses(host.name)
  if (host.isInTunnel)
    say(
      'to add this host to the cluster again, run "scripts/join.sh --hand-out" on a reachable member, and run the join command that it prints here',
    )
  else
    say(
      host.isSecure
        ? `to add this host to the cluster again, run "scripts/join.sh --secure ${otherMember} TOKEN" with a new join token`
        : `to add this host to the cluster again, run "scripts/join.sh ${otherMember}"`,
    )
}

/** Starts a stopped agent, because only the agent can give up its vote. */
async function examineMembership(host: Installation, agent: string, { isDryRun }: LeaveOptions): Promise<Membership> {
  const { name } = host
  // The tunnel is removed last, and that must not fail: a host that has left cannot use the tunnel again.
  const guests = host.isInTunnel && networkGuests('running')
  if (guests)
    fail(
      `these containers are running in the private network: ${guests}. Stop them, or detach them with "docker network disconnect rollcall NAME", then run this script again. Nothing was changed`,
    )
  if (!agent || (hasExited(agent) && savedState(agent).hasLeft)) return {}
  if (!isDryRun) docker`start ${host.isInTunnel ? ownContainers(host, ['network']) : []} ${agent}`.run()
  const answers = within(isDryRun ? 0 : 60, async () => (await askCluster(agent, 'answers', {})) === true)
  if (!(await patiently('waiting for the agent to respond', answers))) {
    const risk = `the agent on ${name} is not responding, so the cluster will keep its vote and tokens until you run "scripts/leave.sh ${name}" on another host`
    say(`warning: ${risk}`)
    return { risk }
  }
  const token = await tokenForLeaving(agent)
  say(
    `${name} will leave the cluster. Its vote, services and tokens will be removed, followed by Rollcall's containers`,
  )
  const members = await askCluster(agent, 'members', {}, token)
  const otherMember = members?.find((each) => each.name !== name && each.status === 'alive')?.address ?? ''
  say('your own containers will keep running, but will no longer be registered as services')
  if (!(await sayWhatIf(agent, name, ['services', 'locks'], `without ${name}:`, token))) {
    const services = await askCluster(agent, 'services', {}, token)
    if (services?.length) say(`services that have an instance on this host: ${services.join(', ')}`)
  }
  return { token, otherMember, risk: await weighRemoval(agent, name, token) }
}

async function tokenForLeaving(agent: string): Promise<string> {
  const request = { method: 'PUT', path: '/v1/agent/leave', isStrict: false } as const
  for (const token of ['', process.env.CONSUL_HTTP_TOKEN ?? ''])
    if ((await askCluster(agent, 'may', request, token)) !== false) return token
  fail(
    'the token of the agent on this host does not have permission to leave the cluster; use a token with agent:write, such as the management token: CONSUL_HTTP_TOKEN=… scripts/leave.sh',
  )
}

function planDeparture(
  host: Installation,
  agent: string,
  options: LeaveOptions,
  { token, otherMember, risk }: Membership,
): Phase[] {
  sayWhatGoes(host, options.purges, Boolean(otherMember))
  if (otherMember) saySavedToken(agent)
  sayNetworkGuests(host)
  announceDockerDns(host, options)
  confirmRemoval(options, 'Continue?', risk)
  const removeNetwork = async (): Promise<void> =>
    sayKeptEntry(await endNetwork(host, token === undefined || host.isInTunnel ? 'down' : 'running'))
  return [
    // The other entry hosts take over while this host's Traefik still works.
    phase('Hand the entry point over to the other hosts', () => removeEntryPoint(host)),
    phase('Remove the private network', removeNetwork, !host.isInTunnel),
    phase(
      'Delete the backup password, if a remaining host has it',
      () => forgetBackupSettings(host, agent, token ?? ''),
      Boolean(otherMember),
    ),
    phase('Leave the cluster', async () => {
      // The first host joins nobody, so a later start would create another cluster.
      if (otherMember && permits(host.envPath, 'W_OK') && !host.setting('JOIN_IP')) host.write({ JOIN_IP: otherMember })
      const programs = ownContainers(host, programServices)
      if (programs.length > 0) docker`stop ${programs}`.must()
      if (token !== undefined) await leaveCluster(agent, token)
    }),
    // An agent in the tunnel needs the network container to leave.
    phase('Remove the tunnel', removeNetwork, host.isInTunnel),
    phase("Remove Rollcall's containers", async () => {
      await removeContainers(host)
      say(
        `${host.name || 'this host'} has left the cluster. Rollcall's containers were removed; your own containers were not`,
      )
    }),
  ].flat()
}

function planCleanup(host: Installation, options: LeaveOptions, isInstalled: boolean): Phase[] {
  if (isInstalled) {
    say("Rollcall's containers have already been removed from this host")
    if (options.purges) sayWhatGoes(host, true)
    const hasGuests = sayNetworkGuests(host)
    announceDockerDns(host, options)
    if (options.purges)
      confirmRemoval(
        options,
        "Delete Rollcall's data, images and settings?",
        "Rollcall's data on this host would be lost",
      )
    else if (hasGuests) confirmRemoval(options, 'Continue?')
  } else {
    say('this host is not a member of a cluster: it has no Rollcall containers, data or settings')
    if (options.restoresDns) announceDockerDns(host, options)
  }
  return [
    phase('Remove what is left of the private network', () => endNetwork(host, 'down')),
    phase('Remove Traefik and temporary containers', () => removeContainers(host), isInstalled),
  ].flat()
}

/** The agent gives up its vote, then its membership, and exits. */
async function leaveCluster(agent: string, token: string): Promise<void> {
  const since = Math.floor(Date.now() / 1000)
  const timeout = 90
  docker`update --restart=no ${agent}`.must()
  const answer = await askCluster(agent, 'leave', {}, token)
  if (answer?.ok === false) {
    docker`update --restart=unless-stopped ${agent}`.must()
    fail(`the agent rejected the request to leave with HTTP status ${answer.httpStatus}; see docker logs ${agent}`)
  }
  if (
    !(await patiently(
      'waiting for the agent to leave the cluster',
      within(timeout, () => hasExited(agent)),
    ))
  )
    fail(
      `the agent is still running after ${timeout} s; check docker logs ${agent}, then run this script again to continue`,
    )
  for (const line of linesOf(docker`logs --since ${since} ${agent}`.run().all))
    if (line.includes('[leave-incomplete]')) say(line.replace(/^.*\[WARN\] +[a-z.]+: /, ''))
}

async function removeContainers(host: Installation): Promise<void> {
  const containers = ownContainers(host)
  if (containers.length > 0) docker`rm -fv ${containers}`.must()
  if (hasStandby()) await endStandby(host)
  removeTraefik(host)
  removeContainer('rollcall-join-files')
  const networks = docker`network ls -q --filter label=com.docker.compose.project=${host.project} --filter label=com.docker.compose.network=default`
  // Fails while another project's container is in the network.
  for (const network of networks.lines()) docker`network rm ${network}`.run()
}
