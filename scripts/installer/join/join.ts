/** join.sh: examines the hosts, decides, and then applies the phases. Nothing changes before the first phase. */
import { readFileSync } from 'node:fs'
import { installPlugin } from '../host/docker-plugin.ts'
import { checkRequirements, hasImage, isRunning, requireDocker } from '../host/engine.ts'
import { hasProgram } from '../host/files.ts'
import { installCommands } from '../host/host-commands.ts'
import { provideImages } from '../host/images.ts'
import { Installation } from '../host/installation.ts'
import { dropSavedRecursor } from '../host/name-servers.ts'
import { guardNetwork, networkCommand, reasonOf } from '../host/network-container.ts'
import { endNetwork, sayKeptEntry } from '../host/network-removal.ts'
import { installUnits } from '../host/systemd-units.ts'
import { applyPhases, say } from '../host/terminal.ts'
import { entryHostsMax, movesAddress } from '../lib/entry-settings.ts'
import { featuresOf } from '../lib/env-file.ts'
import { fail } from '../lib/errors.ts'
import { deferringSignals } from '../lib/interruption.ts'
import { type Phase, phase } from '../lib/phases.ts'
import { setUpContainerDns } from './container-dns.ts'
import { provideNeededImages, startProject, upgradeIfOutdated } from './containers.ts'
import { checkFloatingAddress } from './entry-point.ts'
import { type EntryPlan, planEntry } from './entry-settings.ts'
import { handOut, sayNextHost } from './hand-out.ts'
import { knownToken, saveDeployToken } from './management-token.ts'
import { awaitMembership } from './membership.ts'
import { chooseNetwork, chooseProjects } from './network-settings.ts'
import { parseJoinOptions } from './options.ts'
import { examineOtherHosts, setUpOtherHost, testPortsOfAllHosts } from './other-hosts.ts'
import { fitMtu, refuseBehindNat, sayClosedMemberPorts } from './reachability.ts'
import { report, reportOverSsh } from './report.ts'
import { confirmSecurity, offerSecurity, startSecuredAgent } from './security.ts'
import { describeHost, describeSettings, writeSettings } from './settings.ts'
import { Joining } from './state.ts'
import { startTraefik, stopTraefik } from './traefik.ts'
import { awaitPeerRow, enterTunnel } from './tunnel.ts'
import { checkTunnel, offerTunnel } from './tunnel-settings.ts'
import { chooseVote } from './votes.ts'

export async function join(root: string, args: string[]): Promise<void> {
  const options = parseJoinOptions(args)
  if (!hasProgram('ip')) fail('the ip command is not installed; on Debian, run: apt-get install -y iproute2')
  checkRequirements(options.network)
  const run = new Joining(new Installation(root, requireDocker()), options)
  for (const setting of run.host.ignoredSettings()) say(`compose/.env: ${setting}`)
  if (options.handsOut) return printJoinCommand(run)
  const work = async (): Promise<void> => {
    const entry = await decide(run)
    const formerAgent = run.agent
    await applyPhases([...ownPhases(run, entry), ...clusterPhases(run, entry)], options.isDryRun === true)
    if (!options.isDryRun)
      await (process.env.JOIN_OVER_SSH ? reportOverSsh(run) : report(run, run.agent !== formerAgent))
  }
  // Only the work on other hosts needs a cleanup.
  await (options.targets.length > 0 ? deferringSignals(work) : work())
}

async function printJoinCommand(run: Joining): Promise<void> {
  if (!run.host.publicIp || !run.agent)
    fail('this host has not joined a cluster yet; run scripts/join.sh without --hand-out first')
  run.managementToken = knownToken(run)
  await handOut(run.host)
  await sayNextHost(run)
}

async function decide(run: Joining): Promise<EntryPlan | undefined> {
  const { host, options } = run
  if (host.hasSettings) run.formerSettings = readFileSync(host.envPath)
  await describeHost(run)
  if (!run.isSecured && !options.insecure && !run.joinIp && !run.hasData) {
    offerTunnel(run)
    if (!run.tunnel) offerSecurity(run)
  }
  if (run.tunnel) await checkTunnel(run)
  if (options.network === false && options.projects)
    fail('--projects cannot be combined with --no-network, because multi-host Compose projects use the private network')
  const entry = planEntry(run)
  if (options.targets.length > 0) await examineOtherHosts(run)
  chooseNetwork(run)
  run.projects = chooseProjects(run)
  run.readReplica = await chooseVote(run)
  return entry
}

function ownPhases(run: Joining, entry: EntryPlan | undefined): Phase[] {
  const { host, options } = run
  let hasNetworkEntry = false
  return [
    phase(
      'Remove the private network',
      async () => {
        const { hasNetwork } = featuresOf(host.setting('COMPOSE_FILE'))
        // Only a current image blocks the addresses that running containers remember.
        if (hasNetwork && hasImage('rollcall/network')) await provideImages(host, ['network'])
        hasNetworkEntry = (await endNetwork(host, isRunning(run.agent) ? 'running' : 'down', hasNetwork)) !== ''
      },
      options.network === false,
    ),
    phase('Build or load the images that are missing or outdated', () =>
      provideNeededImages(run, entry !== undefined && movesAddress(entry)),
    ),
    phase(
      'Copy the images to new hosts, and test the ports between the hosts',
      () => testPortsOfAllHosts(run),
      run.others.length > 0,
    ),
    phase(
      'Test the connection to the cluster',
      () => refuseBehindNat(run).then(() => sayClosedMemberPorts(run)),
      run.joinIp !== '' && !run.tunnel && !run.isForPlugin,
    ),
    phase(`Write compose/.env: ${describeSettings(run).trimEnd()}`, () => {
      confirmSecurity(run)
      writeSettings(run)
      fitMtu(run)
    }),
    phase('Connect to the tunnel', () => enterTunnel(run), run.tunnel !== undefined),
    phase("Upgrade Rollcall's containers if they are outdated", async () => {
      await upgradeIfOutdated(run)
      await dropSavedRecursor(host)
      if (host.hasNetwork) await guardNetwork(host)
    }),
    phase('Start the agent as a member of a secured cluster', () => startSecuredAgent(run), run.isSecured),
    phase("Start Rollcall's containers", () => startProject(run)),
    phase('Install the commands "registry", "registrator" and "docker rollcall"', () => {
      installCommands(host)
      return installPlugin(host)
    }),
    phase('Install the systemd units', () => installUnits(host), host.hasNetwork),
    phase('Wait until this host is a member', async () => {
      await awaitMembership(run)
      if (run.tunnel) await awaitPeerRow(run)
      const withdrawal = hasNetworkEntry && (await networkCommand(host, ['remove']).start())
      if (withdrawal && !withdrawal.ok) sayKeptEntry(reasonOf(withdrawal))
    }),
    phase(
      options.dockerDns
        ? 'Make the agent the DNS server of all containers, which restarts Docker once'
        : 'Check that containers can resolve names',
      () => setUpContainerDns(run),
    ),
    phase(
      'Save a token for "docker rollcall", if the management token is known',
      () => saveDeployToken(run),
      run.isSecured,
    ),
  ].flat()
}

function clusterPhases(run: Joining, entry: EntryPlan | undefined): Phase[] {
  const { host, options } = run
  const shared = options.floatingIp || options.hook ? entry : undefined
  const check = entry?.floatingIp
    ? phase(`Check the address ${entry.floatingIp}`, () => checkFloatingAddress(host, entry.floatingIp))
    : []
  const traefik = entry
    ? phase('Start Traefik', () => startTraefik(run, entry))
    : phase('Remove Traefik', () => stopTraefik(host), options.traefik === false)
  const others = run.others.flatMap((other, index) =>
    phase(`${other.cluster ? 'Update' : 'Add'} ${other.name} (${other.address})`, () =>
      setUpOtherHost(run, other, index + 1 < entryHostsMax ? shared : undefined),
    ),
  )
  const wait = phase('Wait for the cluster', () => awaitMembership(run), others.length > 0)
  // The first host takes a shared address, and a faulty hook reaches no other host.
  return (shared ? [check, traefik, others, wait] : [check, others, wait, traefik]).flat()
}
