/**
 * The phases of join.sh, in their order. A phase gets the results of earlier phases as arguments. Each phase looks at the host before it
 * acts, so an interrupted run can be repeated. A dry run skips every phase, so all work must be inside a phase.
 */
import { checkReleases } from '../host/cluster-releases.ts'
import { installPlugin } from '../host/docker-plugin.ts'
import { isRunning } from '../host/engine.ts'
import { installCommands } from '../host/host-commands.ts'
import type { Installation } from '../host/installation.ts'
import { networkCommand, reasonOf } from '../host/network-container.ts'
import { endNetwork, sayKeptEntry } from '../host/network-removal.ts'
import { installUnits } from '../host/systemd-units.ts'
import { isForPlugin } from '../host/terminal.ts'
import { entryHostsMax, movesAddress } from '../lib/entry-settings.ts'
import { featuresOf } from '../lib/env-file.ts'
import { dropSavedRecursor } from '../migrations/saved-recursor.ts'
import { setUpContainerDns } from './container-dns.ts'
import { provideNeededImages, startProject, upgradeIfOutdated } from './containers.ts'
import type { Decisions } from './decisions.ts'
import { checkFloatingAddress } from './entry-point.ts'
import type { EntryPlan } from './entry-settings.ts'
import { sayRulesWithoutNetwork } from './firewall-advice.ts'
import type { ManagementToken } from './management-token.ts'
import { awaitMembership, type ClusterView, leaveOutdatedCluster } from './membership.ts'
import { setUpOtherHost, testPortsOfAllHosts } from './other-hosts.ts'
import { isSecured, type JoinPlan } from './plan.ts'
import { fitMtu, refuseBehindNat, refuseWithoutAdmission, sayClosedMemberPorts } from './reachability.ts'
import type { JoinResult } from './report.ts'
import { confirmSecurity, type SecurityConsent, startSecuredAgent } from './security.ts'
import { describeSettings, writeSettings } from './settings.ts'
import { startTraefik, stopTraefik } from './traefik.ts'
import { awaitPeerRow, enterTunnel } from './tunnel.ts'

/** Resolves to the result of the work, or to `undefined` in a dry run. The title is an instruction, such as "Start Traefik". */
type RunPhase = <T>(title: string, work: () => T | Promise<T>) => Promise<T | undefined>

/** What a dry run knows about the cluster. */
const unknownCluster: ClusterView = { hasLeader: false, servers: 0, expectedServers: 0, memberTable: '' }

export async function runPhases(decisions: Decisions, phase: RunPhase): Promise<JoinResult> {
  const { host, options } = decisions.plan
  const hasNetworkEntry =
    options.network === false && (await phase('Remove the private network', () => removeNetwork(host)))
  await prepare(decisions, phase)
  const { plan, consent } = await configure(decisions.plan, phase)
  const token = (await start(plan, consent, phase)) ?? decisions.token
  const joined = await phase('Wait until this host is a member', async () => {
    const view = await awaitMembership(plan)
    if (view.hasLeader && plan.joinIp !== '' && !plan.hasData) await leaveOutdatedCluster(plan)
    if (plan.tunnel && view.hasLeader) await awaitPeerRow(host)
    if (hasNetworkEntry) await withdrawNetworkEntry(host)
    return view
  })
  const dnsTitle = options.dockerDns
    ? 'Make the agent the DNS server of all containers, which restarts Docker once'
    : 'Check that containers can resolve names'
  const dns = await phase(dnsTitle, () => setUpContainerDns(plan, joined ?? unknownCluster))
  const cluster = dns?.cluster ?? unknownCluster
  const extended = await extendCluster({ plan, entry: decisions.entry, token }, phase)
  return { plan, token, cluster: extended ?? cluster, isFirewalled: dns?.isFirewalled ?? false }
}

/** @returns whether the catalog still has this host's entry */
async function removeNetwork(host: Installation): Promise<boolean> {
  const { hasNetwork } = featuresOf(host.setting('COMPOSE_FILE'))
  const hasEntry = (await endNetwork(host, isRunning(host.agent) ? 'running' : 'down', hasNetwork)) !== ''
  if (hasNetwork) sayRulesWithoutNetwork(host)
  return hasEntry
}

async function withdrawNetworkEntry(host: Installation): Promise<void> {
  const withdrawal = await networkCommand(host, ['remove']).start()
  if (!withdrawal.ok) sayKeptEntry(reasonOf(withdrawal))
}

async function prepare({ plan, entry }: Decisions, phase: RunPhase): Promise<void> {
  const needsEntryImage = entry !== undefined && movesAddress(entry)
  await phase('Build or load the images that are missing or outdated', () => provideNeededImages(plan, needsEntryImage))
  if (plan.others.length > 0)
    await phase('Copy the images to new hosts, and test the ports between the hosts', () => testPortsOfAllHosts(plan))
  if (plan.joinIp !== '' && !plan.tunnel)
    await phase('Test the connection to the cluster', async () => {
      // The plugin has tested the ports and the releases.
      if (isForPlugin) return refuseWithoutAdmission(plan)
      await refuseBehindNat(plan)
      await refuseWithoutAdmission(plan)
      if (!plan.host.agent) await checkReleases(plan.host, [plan.host.name], plan.members)
      await sayClosedMemberPorts(plan)
    })
}

/** @returns the plan with the settings that compose/.env now has */
async function configure(plan: JoinPlan, phase: RunPhase): Promise<{ plan: JoinPlan; consent: SecurityConsent }> {
  const { tunnel } = plan
  const answer = await phase(`Write compose/.env: ${describeSettings(plan).trimEnd()}`, () => {
    const consent = confirmSecurity(plan)
    writeSettings(plan)
    fitMtu(plan)
    return consent
  })
  const connected = tunnel && (await phase('Connect to the tunnel', () => enterTunnel(plan, tunnel)))
  return { plan: connected ?? plan, consent: answer ?? 'not-needed' }
}

/** @returns the management token, if these phases have created the token */
async function start(plan: JoinPlan, consent: SecurityConsent, phase: RunPhase): Promise<ManagementToken | undefined> {
  const { host, options } = plan
  await phase("Upgrade Rollcall's containers if they are outdated", async () => {
    await upgradeIfOutdated(plan, options.isConfirmed || consent !== 'not-needed')
    await dropSavedRecursor(host)
  })
  const token = isSecured(plan)
    ? await phase('Start the agent as a member of a secured cluster', () => startSecuredAgent(plan, consent))
    : undefined
  await phase("Start Rollcall's containers", () => startProject(plan))
  await phase('Install the commands "registry", "registrator" and "docker rollcall"', () => {
    installCommands(host)
    return installPlugin(host)
  })
  if (host.hasNetwork) await phase('Install the systemd units', () => installUnits(host))
  return token
}

/** Sets up Traefik and the other hosts. @returns the cluster with the other hosts, if there are other hosts */
async function extendCluster({ plan, entry, token }: Decisions, phase: RunPhase): Promise<ClusterView | undefined> {
  const { host, options, others } = plan
  const shared = options.floatingIp || options.hook ? entry : undefined
  if (entry?.floatingIp)
    await phase(`Check the address ${entry.floatingIp}`, () => checkFloatingAddress(host, entry.floatingIp))
  // The first host takes a shared address, and a faulty hook reaches no other host.
  if (shared) await setUpTraefik(plan, entry, phase)
  for (const [index, other] of others.entries())
    await phase(`${other.cluster ? 'Update' : 'Add'} ${other.name} (${other.address})`, () =>
      setUpOtherHost(plan, other, index + 1 < entryHostsMax ? shared : undefined, token),
    )
  const cluster = others.length > 0 ? await phase('Wait for the cluster', () => awaitMembership(plan)) : undefined
  if (!shared) await setUpTraefik(plan, entry, phase)
  return cluster
}

async function setUpTraefik({ host, options }: JoinPlan, entry: EntryPlan | undefined, phase: RunPhase): Promise<void> {
  if (entry) await phase('Start Traefik', () => startTraefik(host, entry))
  else if (options.traefik === false) await phase('Remove Traefik', () => stopTraefik(host))
}
