/** `docker rollcall init`: creates a cluster on hosts that this machine reaches with SSH, and connects the plugin. A second run continues the first. */
import { print } from 'registrator/print'
import { fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import { changeSettings } from '../../resources/backups/backup-settings.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { readSettings, type Settings } from '../access/settings.ts'
import { UsageError } from '../command-line.ts'
import { restoreProtection } from './connected-cluster.ts'
import { chooseEntrySettings, hasEntryOptions, hasLoadBalancer } from './entry-choice.ts'
import { withLoginAddresses } from './entry-ports.ts'
import { namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { managementToken } from './operator-token.ts'
import { reviewAndApply } from './plan-review.ts'
import { checkReleases, runsPreviousRelease } from './release-check.ts'
import { examineListedHosts } from './servers.ts'
import { Setup } from './setup-phases.ts'
import { planSetup, runsTraefik } from './setup-plan.ts'

export async function init(laptop: Laptop, options: HostOptions): Promise<number> {
  if (options.operands.length === 0) throw new UsageError('init requires at least one host, such as root@203.0.113.10')
  const wantsTunnel = options.flags.has('tunnel')
  if (wantsTunnel && options.values.subnet)
    throw new UsageError(
      '--tunnel cannot be combined with --subnet, because the hosts use their addresses in the tunnel',
    )
  const listed = await withLoginAddresses(laptop, await examineListedHosts(laptop, options))
  const entry = await chooseEntrySettings(options, listed.find(runsTraefik))
  const plan = planSetup({
    listed,
    members: [],
    subnet: options.values.subnet,
    wantsTunnel,
    entry,
    wantsTraefik: hasEntryOptions(options),
    hasLoadBalancer: hasLoadBalancer(options, listed),
  })
  const { seed, hosts } = plan
  const setup = new Setup(laptop, plan, options)
  if (!plan.isSecure || !plan.hasNetwork)
    fail(
      `${seed.name} belongs to a cluster that is unsecured or has no private network; run "${seed.folder}/scripts/join.sh --secure --network" on each of its hosts first`,
    )
  const unlisted = await unlistedMembers(seed, hosts)
  const isPartial = unlisted.length > 0
  if (isPartial) {
    const sharedOption = ['allow-from', 'traefik-options'].find((name) => name in options.values)
    if (sharedOption)
      fail(
        `--${sharedOption} applies to all hosts, but the cluster of ${seed.name} has further members (${namesOf(unlisted)}); list them too. No host was changed`,
      )
    if (setup.newHosts.length > 0)
      fail(
        `the cluster of ${seed.name} has further members (${namesOf(unlisted)}); list them too, or run "docker rollcall host add"`,
      )
    plan.notes = [
      'The cluster has further hosts. To see which losses your sites survive, run "docker rollcall status".',
    ]
  }
  await checkReleases([seed], hosts)
  if ('allow-from' in options.values)
    for (const host of hosts)
      if (host.cluster && (await runsPreviousRelease(host)))
        fail(
          `${host.name} runs a release without --allow-from; run "docker rollcall host upgrade" first. No host was changed`,
        )
  if (seed.cluster) setup.token = await seed.machine.unshownToken()
  const showsSecrets = !seed.cluster || setup.token !== ''
  if (!showsSecrets && (setup.newHosts.length > 0 || options.values['token-file']))
    setup.token = await managementToken(laptop, seed, options, 'adding a host')
  let password = ''
  const former = readSettings(process.env)
  const isOtherCluster = former && !former.hosts.some(({ url }) => hosts.some((host) => host.url === url))
  const phases = [
    setup.preparation(),
    setup.joining(),
    phase(
      `Connect this machine to the cluster${isOtherCluster ? `, in place of the connection to ${former.entry}` : ''}`,
      async () => {
        const kept = former && !isOtherCluster && isPartial ? unlistedLogins(hosts, former.hosts) : []
        await laptop.connect([...hosts, ...kept], setup.token)
        if (showsSecrets) password = await laptop.withCluster(backupPassword)
      },
    ),
    setup.completion(),
    phase(
      'Choose standbys and the receivers of backups',
      () => laptop.withCluster(restoreProtection),
      !showsSecrets && setup.newHosts.length > 0,
    ),
  ]
  if (!(await reviewAndApply(options, phases.flat(), [...setup.changeNotes, ...setup.notes]))) return 0
  print(['\nThe cluster is ready.', ...setup.notes, ...(await setup.testEntryPorts())].join('\n'))
  if (!showsSecrets) return 0
  print(`\nSave these secrets outside the cluster. The token is not shown again.
  Management token, to add and replace hosts:     ${setup.token}
  Backup password, to restore in another cluster: ${password}`)
  await seed.machine.deleteUnshownToken()
  return 0
}

/** Includes the members that are down, and the members that do not vote. */
async function unlistedMembers(seed: Server, listed: readonly Server[]): Promise<{ name: string }[]> {
  // A stopped agent cannot tell, and `init` then starts that agent.
  if (!seed.cluster || !seed.isAgentRunning) return []
  const members =
    (await seed.machine.ask('members', {})) ??
    fail(`the agent on ${seed.name} does not respond; see "docker logs ${seed.agent}" there. No host was changed`)
  return members.filter(({ name, status }) => status !== 'left' && !listed.some((host) => host.name === name))
}

/** The logins that the user has chosen for the members that the command does not list. */
const unlistedLogins = (hosts: readonly Server[], saved: Settings['hosts']): Settings['hosts'] =>
  saved.filter(({ name, memberAddress }) => !memberAddress && !hosts.some((host) => host.name === name))

async function backupPassword(cluster: Resources): Promise<string> {
  const recovery = new RecoveryHosts(cluster)
  const { password } = await changeSettings(cluster, recovery, undefined, false).finally(() => recovery.close())
  return password
}
