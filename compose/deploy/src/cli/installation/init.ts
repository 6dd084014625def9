/** `docker rollcall init`: creates a cluster on hosts that this machine reaches with SSH, and connects the plugin. A second run continues the first. */
import { print } from 'registrator/print'
import { docker } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import { savedTokenFile } from 'rollcall-installer/lib/programs'
import { askAgent } from 'rollcall-installer/remote/facts'
import { changeSettings } from '../../resources/backups/backup-settings.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { connectCluster } from '../access/connect.ts'
import { endKeptLogins } from '../access/kept-logins.ts'
import { chosenKeyFiles } from '../access/key-files.ts'
import { Logins } from '../access/logins.ts'
import { pluginDirectory, readSettings, type Settings } from '../access/settings.ts'
import { UsageError } from '../command-line.ts'
import { systemNetwork } from '../sites/system-network.ts'
import { restoreProtection, withCluster } from './connected-cluster.ts'
import { chooseEntrySettings, hasEntryOptions } from './entry-choice.ts'
import { withLoginAddresses } from './entry-ports.ts'
import type { HostOptions } from './host-options.ts'
import { managementToken, unshownToken } from './operator-token.ts'
import { reviewAndApply } from './plan-review.ts'
import type { Server } from './servers.ts'
import { examineNewHosts, Setup } from './setup-phases.ts'
import { planSetup, runsTraefik } from './setup-plan.ts'

export async function init(options: HostOptions): Promise<number> {
  if (options.operands.length === 0) throw new UsageError('init requires at least one host, such as root@203.0.113.10')
  const network = systemNetwork(process.env)
  const listed = await withLoginAddresses(network, await examineNewHosts(options.operands))
  const entry = await chooseEntrySettings(options, listed.find(runsTraefik))
  const plan = planSetup({
    listed,
    members: [],
    subnet: options.values.subnet,
    entry,
    wantsTraefik: hasEntryOptions(options),
    hasLoadBalancer: options.flags.has('load-balancer'),
  })
  const { seed, hosts } = plan
  const setup = new Setup(plan, options)
  if (!plan.isSecure || !plan.hasNetwork)
    fail(
      `${seed.name} belongs to a cluster that is unsecured or has no private network; run "${seed.folder}/scripts/join.sh --secure --network" on each of its hosts first`,
    )
  const isPartial = await hasUnlistedMembers(seed, listed)
  if (isPartial) {
    if (setup.newHosts.length > 0)
      fail(`the cluster of ${seed.name} has further members; list them too, or run "docker rollcall host add"`)
    plan.notes = [
      'The cluster has further hosts. To see which losses your sites survive, run "docker rollcall status".',
    ]
  }
  if (seed.cluster) setup.token = await unshownToken(seed)
  const showsSecrets = !seed.cluster || setup.token !== ''
  if (!showsSecrets && (setup.newHosts.length > 0 || options.values['token-file']))
    setup.token = await managementToken(seed, options, 'adding a host')
  let password = ''
  const former = readSettings(process.env)
  const isOtherCluster = former && !former.hosts.some(({ url }) => hosts.some((host) => host.url === url))
  const phases = [
    setup.preparation(),
    setup.joining(),
    phase(
      `Connect this machine to the cluster${isOtherCluster ? `, in place of the connection to ${former.entry}` : ''}`,
      async () => {
        if (showsSecrets) await askAgent(seed, 'save-deploy-token', { host: seed.name }, setup.token)
        await connectTo(hosts, setup.token, isPartial && !isOtherCluster ? former?.hosts : [])
        if (showsSecrets) password = await withCluster(backupPassword)
      },
    ),
    setup.completion(),
    phase(
      'Choose standbys and the receivers of backups',
      () => withCluster(restoreProtection),
      !showsSecrets && setup.newHosts.length > 0,
    ),
  ]
  if (!(await reviewAndApply(options, phases.flat(), setup.notes))) return 0
  print(['\nThe cluster is ready.', ...setup.notes, ...(await setup.testEntryPorts(network))].join('\n'))
  if (!showsSecrets) return 0
  print(`\nSave these secrets outside the cluster. The token is not shown again.
  Management token, to add and replace hosts:     ${setup.token}
  Backup password, to restore in another cluster: ${password}`)
  await seed.machine.must(
    'delete the copy of the management token',
    docker`exec -u 10001 ${seed.agent} rm -f ${savedTokenFile}`,
  )
  return 0
}

async function hasUnlistedMembers(seed: Server, listed: readonly Server[]): Promise<boolean> {
  if (!seed.cluster) return false
  const membership = await askAgent(seed, 'await-member', {
    host: seed.name,
    joins: false,
    expectedServers: 1,
    wasConnected: false,
  })
  return (membership?.servers ?? 0) > listed.filter(({ agent }) => agent).length
}

/** @param saved has the logins of the members that the command does not list */
async function connectTo(hosts: readonly Server[], token: string, saved: Settings['hosts'] = []): Promise<void> {
  const { env } = process
  // The variables may have the token of another cluster.
  if (token) for (const key of ['CONSUL_HTTP_TOKEN', 'CONSUL_HTTP_TOKEN_FILE']) delete env[key]
  // A login from before has the user's former groups.
  endKeptLogins(pluginDirectory(env))
  const [first = ''] = hosts.map(({ url }) => url)
  const unlisted = saved.filter(
    ({ name, memberAddress }) => !memberAddress && !hosts.some((host) => host.name === name),
  )
  const status = await connectCluster(
    token ? { ...env, CONSUL_HTTP_TOKEN: token } : env,
    new Logins(process.stderr.isTTY),
    {
      destination: first.includes('?jump=') ? undefined : first,
      hosts: [...hosts, ...unlisted].map(({ name, url }) => ({ name, url })),
      keyFiles: chosenKeyFiles(),
      createsContext: true,
    },
  )
  if (status !== 0) fail('not all hosts are reachable; see above')
}

async function backupPassword(cluster: Resources): Promise<string> {
  const recovery = new RecoveryHosts(cluster)
  const { password } = await changeSettings(cluster, recovery, undefined, false).finally(() => recovery.close())
  return password
}
