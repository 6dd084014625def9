/** upgrade.sh: replaces Rollcall's containers on this host, while the cluster and the user's containers keep running. */
import { askCluster, sayWhatIf } from '../host/agent.ts'
import { checkReleases, checkRollback } from '../host/cluster-releases.ts'
import { endStandby, hasStandby, standbyContainer, standbyMinutes } from '../host/dns-standby.ts'
import { installPlugin } from '../host/docker-plugin.ts'
import { checkRequirements, imageId, inspect, isRunning, requireDocker } from '../host/engine.ts'
import { provideImages } from '../host/images.ts'
import { Installation } from '../host/installation.ts'
import { hasRecovery, updateRecovery } from '../host/network-container.ts'
import { installUnits } from '../host/systemd-units.ts'
import { applyPhases, ask, isForPlugin, say, sayDetail } from '../host/terminal.ts'
import { planEntry } from '../join/entry-settings.ts'
import { parseJoinOptions } from '../join/options.ts'
import { startTraefik } from '../join/traefik.ts'
import { parseArguments } from '../lib/arguments.ts'
import { docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { deferringSignals, shielded } from '../lib/interruption.ts'
import { addressesIn } from '../lib/join-ip.ts'
import { type Phase, phase } from '../lib/phases.ts'
import { lastLine } from '../lib/text.ts'
import { agentObstacle, replaceAgent } from './agent-replacement.ts'
import { Builds, buildOf } from './builds.ts'
import { fetchUpdates } from './security-updates.ts'
import { replaceTunnel } from './tunnel-replacement.ts'
import { Turn } from './turn.ts'

interface UpgradePlan {
  builds: Builds
  newImage: string
  replacesAgent: boolean
  replacesTunnel: boolean
  updatesTraefik: boolean
  /** Undefined if the host does not wait for the other hosts. */
  turn: Turn | undefined
}

export async function upgrade(root: string, args: string[]): Promise<void> {
  const { values: flags, positionals } = parseArguments('upgrade', args, {
    yes: { type: 'boolean' },
    now: { type: 'boolean' },
    'no-build': { type: 'boolean' },
    back: { type: 'boolean' },
    'dry-run': { type: 'boolean' },
  })
  if (positionals.length > 0) fail(`unknown argument "${positionals[0]}"; see scripts/upgrade.sh --help`)
  const { back: rollsBack = false, 'dry-run': isDryRun } = flags
  checkRequirements()
  const host = new Installation(root, requireDocker())
  if (!host.hasSettings)
    fail('this host has not joined a cluster yet (compose/.env does not exist); run scripts/join.sh first')
  const builds = new Builds(host, rollsBack)
  if (rollsBack) await checkRollback(host, builds.wanted('registry'))
  else await checkReleases(host, [host.name], addressesIn(host.setting('JOIN_IP')))
  const getsImages = !rollsBack && !flags['no-build']
  if (getsImages && isDryRun)
    say('--dry-run neither builds nor loads images, so this plan is for the images that the host has now')
  else if (getsImages) await getImages(host, builds)
  const newImage =
    imageId(builds.wanted('registry')) ||
    fail('the image rollcall/registry is missing; run scripts/join.sh to build it')
  if (!host.container('registry')) fail('this host has no agent container; run scripts/join.sh to create it')
  // Without its tunnel, the host could not wait for its turn.
  if (host.isInTunnel && !isDryRun) docker`start ${host.container('network')}`.run()

  const replacesAgent = host.isOutdated('registry', newImage) || hasStandby()
  const replacesTunnel = host.isInTunnel && host.isOutdated('network', builds.wanted('network'))
  const interruptsAgent = replacesAgent || replacesTunnel
  const turn = interruptsAgent && !flags.now ? new Turn(host) : undefined
  // join.sh, which passes --no-build, sets Traefik up by itself. The previous agent may not accept Traefik's token.
  const updatesTraefik = (getsImages || rollsBack) && host.setting('TRAEFIK') === 'yes'
  const plan = { builds, newImage, replacesAgent, replacesTunnel, updatesTraefik, turn }
  await showChanges(host, plan)
  if (isDryRun) return applyPhases(phasesOf(host, plan), true)
  if (replacesAgent && !rollsBack && !flags.yes && ask('continue?', 30) === 'no')
    fail('cancelled; no containers were replaced. Run this script again when you are ready to upgrade')
  await deferringSignals(async () => {
    try {
      await applyPhases(phasesOf(host, plan), false)
      say(`the agent and the registrator are running build ${buildOf(newImage)}`)
    } finally {
      if (interruptsAgent) await shielded(() => returnDnsToAgent(host).finally(() => turn?.release()))
    }
  })
}

async function getImages(host: Installation, builds: Builds): Promise<void> {
  await fetchUpdates(host)
  const needsEntryImage = host.setting('FLOATING_IP') !== '' || host.setting('ENTRY_HOOK') === 'yes'
  if (!(await provideImages(host, needsEntryImage ? [...builds.services, 'entry'] : builds.services)))
    fail('the build failed (see above), and no container was replaced; fix the error, then run this script again')
}

async function showChanges(host: Installation, { builds, newImage, replacesAgent }: UpgradePlan): Promise<void> {
  if (!replacesAgent) return builds.sayOtherChanges()
  const agent = host.container('registry')
  const running = inspect(agent, '{{.Image}}')
  if (running === newImage) say(`the agent on this host will be restarted with the same build, ${buildOf(newImage)}`)
  else say(`the agent on this host will change from build ${buildOf(running)} to ${buildOf(newImage)}`)
  const { ok, all } = docker`run --rm --entrypoint /usr/local/bin/registry ${newImage} version`.run()
  if (!ok) fail(`the new image does not run: ${lastLine(all)}. Nothing was changed on this host`)
  builds.sayOtherChanges()
  sayDetail(
    "your data and your own containers are not affected, and DNS keeps working. This host's HTTP API will be unavailable for a few seconds",
  )
  if (!isForPlugin)
    await sayWhatIf(
      agent,
      host.name,
      ['services', 'writes', 'locks'],
      `if the agent on ${host.name} were down for more than a few seconds:`,
    )
}

const phasesOf = (
  host: Installation,
  { builds, newImage, replacesAgent, replacesTunnel, updatesTraefik, turn }: UpgradePlan,
): Phase[] =>
  [
    phase('Wait until the cluster can tolerate the restart of this server', () => turn?.take(), turn !== undefined),
    phase('Select the previous images', () => builds.tagWanted(), builds.rollsBack),
    phase('Replace the network container', () => replaceTunnel(host, builds), replacesTunnel),
    phase(
      'Replace the agent, while a standby server answers DNS queries',
      () => replaceAgent(host, builds, newImage),
      replacesAgent,
    ),
    phase("Replace Rollcall's other containers if they are outdated", async () => {
      for (const service of builds.services.slice(1)) builds.keepForRollback(service)
      if ((await host.up('-d')) !== undefined)
        fail(
          "the agent is up to date, but Rollcall's other containers could not be started (see above). Fix the error, then run this script again",
        )
      if (host.hasNetwork && hasRecovery()) await updateRecovery(host)
    }),
    phase('Replace Traefik and its sidecars if they are outdated', () => updateTraefik(host), updatesTraefik),
    phase('Update "docker rollcall"', () => installPlugin(host)),
    phase('Update the systemd units', () => installUnits(host), host.hasNetwork),
  ].flat()

async function updateTraefik(host: Installation): Promise<void> {
  const tunnel = host.isInTunnel ? ({ role: 'stays', endpoint: host.endpointAddress, contact: '' } as const) : undefined
  const entry = planEntry({ host, options: parseJoinOptions([]) }, tunnel)
  if (entry) await startTraefik(host, entry)
}

/** The standby goes on if no agent answers. */
async function returnDnsToAgent(host: Installation): Promise<void> {
  if (isRunning(standbyContainer)) {
    if (await agentObstacle(host, 'answers'))
      return say(
        `a standby DNS server will answer DNS queries for up to ${standbyMinutes} minutes; run this script again to finish the upgrade`,
      )
    // The new agent answers with this host's containers once the registrator has seen them.
    await askCluster(host.container('registry'), 'await-confirmed', {})
  }
  await endStandby(host)
}
