/** Takes a host out of the cluster. A running host hands its work over, and a lost host is abandoned. */
import { entryService } from 'registry/entry-point'
import { nameserversLabel } from 'registry/spanning-networks'
import { command, when } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { within } from 'rollcall-installer/lib/waiting'
import { askAgent, withToken } from 'rollcall-installer/remote/facts'
import { dataOnHost } from '../../model/recorded-data.ts'
import type { Resources } from '../../resources/resources.ts'
import { markedHosts, unmarkHost } from '../../store/host-records.ts'
import { inRegistry } from '../../store/records.ts'
import { readMembers } from '../access/members.ts'
import { readSettings } from '../access/settings.ts'
import { abandon } from '../commands/abandon.ts'
import { failOver } from '../commands/failover.ts'
import { hostNamed } from '../commands/hosts.ts'
import { awaitNoObstacle, examineMembers, saveHostList, unitsOf, withCluster } from './connected-cluster.ts'
import type { HostOptions } from './host-options.ts'
import { examineServers, namesOf, runScript, type Server } from './servers.ts'
import { changeUfw } from './setup-phases.ts'
import { memberAddress } from './setup-plan.ts'

export interface Departure {
  name: string
  /** Empty if the host is no longer a member. */
  address: string
  /** Set if the host runs. */
  server: Server | undefined
  /** Without a `server`, false means that an earlier run has removed the host. */
  isLost: boolean
  /** A host whose agent has left in an interrupted run. */
  remnant: Server | undefined
  /** Set by the phases if `abandon` could not restore everything. */
  lacksServices?: boolean
  remaining: Server[]
  abandoned: string[]
  isOnlyProxy: boolean
  lacksQuorum: boolean
  notes: string[]
  /** Whether that machine has the host's address. */
  isAt(other: Server): boolean
}

const alive = 1

export const examineDeparture = (name: string, { flags }: HostOptions, successor?: Server): Promise<Departure> =>
  withCluster(
    async (cluster) => {
      const { registry } = cluster
      const abandoned = [...(await markedHosts(registry, 'abandoned', 'stale')).keys()]
      const takesName = (successor?.chosenName || successor?.name) === name
      // After an interruption, the member of this name may be the new host.
      const isReplaced = takesName && successor?.cluster !== ''
      const { address = '' } =
        (!isReplaced && (await readMembers(registry)).find((member) => member.name === name)) || {}
      const url = readSettings(process.env)?.hosts.find((host) => host.name === name)?.url
      if (!url && !abandoned.includes(name) && !takesName && !successor?.cluster) hostNamed(cluster, name)
      const { value: gossip } = await inRegistry(() => registry.agent.members())
      const runs = (host: string): boolean => gossip.some(({ Name, Status }) => Name === host && Status === alive)
      const isAlive = address !== '' && runs(name)
      if (isAlive && abandoned.includes(name))
        fail(
          `${name} was abandoned, but runs again; shut the host down, or run "docker rollcall readmit ${name}" first`,
        )
      if (address && !isAlive) await requireLost(cluster, name)
      const members = await examineMembers(cluster, (other) =>
        other === name ? isAlive || isReplaced : !abandoned.includes(other) && (isAlive || runs(other)),
      )
      const server = isAlive ? members.find((member) => member.name === name) : undefined
      const remaining = members.filter((member) => member !== server)
      const [witness = fail('no other host is reachable; create a new cluster, and restore your backups there')] =
        members
      const lacksQuorum = !(await within(10, async () => (await askAgent(witness, 'has-leader', {})) === true))
      if (
        lacksQuorum &&
        (isAlive || remaining.length > 1 || (await inRegistry(() => registry.status.peers())).value.length > 2)
      )
        fail('the cluster has no leader; see docs/guides/backup-and-recovery.md')
      if (lacksQuorum && !flags.has('recover'))
        fail(
          `${witness.name} alone has no quorum. Make sure that ${name} is switched off and never starts again with its data, then add --recover`,
        )
      const { value: proxies } = await inRegistry(() => registry.catalog.service(entryService, { stale: true }))
      const isLost = !isAlive && !isReplaced && (address !== '' || abandoned.includes(name))
      const former =
        url && !address && !isLost && !takesName
          ? await examineServers([{ url, chosenName: name }], '').catch(() => [])
          : []
      const remnant = former.find(
        (host) => host.settings.NODE_NAME === name && host.installation && !host.isAgentRunning,
      )
      return {
        ...{ name, address, server, isLost, remnant, remaining, abandoned, lacksQuorum },
        isOnlyProxy: proxies.length > 0 && proxies.every(({ Node }) => Node === name),
        notes: await dataNotes(cluster, name, isLost, isAlive),
        isAt: (other) => other.url === url || other.addresses.some((each) => each.address === address),
      }
    },
    { keepsAbandoned: true },
  )

/** A reachable host is lost only if it was wiped. */
async function requireLost({ hosts }: Resources, name: string): Promise<void> {
  const { engine } = (await hosts.reachable()).find((host) => host.name === name) ?? {}
  if (!engine) return
  const containers = await engine.containers.list({})
  if (containers.some(({ Labels, Image }) => nameserversLabel in Labels || Image.startsWith('rollcall/')))
    fail(
      `the agent of ${name} is down, but the host is reachable and may have data; run scripts/join.sh in /opt/rollcall or in the clone on that host to start the agent, or shut the host down to give up its data`,
    )
}

async function dataNotes({ records }: Resources, name: string, isLost: boolean, isAlive: boolean): Promise<string[]> {
  const projects = await records.projects()
  const mounts = Map.groupBy(dataOnHost(projects, await records.volumes('stale'), name), ({ data }) => data)
  const lines = [...mounts].map(([data, users]) => {
    const hasBackup = users.some(({ project, service }) =>
      Object.values(projects.get(project)?.backups ?? {}).some((each) => each.service === service),
    )
    return `\n  ${data}${isLost && !hasBackup ? ' (NO BACKUP)' : ''}`
  })
  if (lines.length === 0 || !(isLost || isAlive)) return []
  const heading = isLost
    ? `Warning: ${name} is down. This data comes from its last backup, unless a standby has taken over or has a newer mirror. Data without a backup is lost:`
    : 'This data moves, and its services stop during the copy. Data that no container mounts does not move, and stops the removal:'
  return [heading + lines.join('')]
}

export function lossPhases(departure: Departure, token: string): Phase[] {
  const {
    name,
    isLost,
    lacksQuorum,
    remaining: [member],
  } = departure
  if (!isLost || !member) return []
  const { machine, agent } = member
  return [
    phase(
      `Continue the cluster with ${member.name} alone. ${name} must never start again with its data`,
      async () => {
        await machine.must(
          'recover the cluster',
          command`sh -c 'trap "" HUP PIPE; docker stop "$0" && output=$("$@" 2>&1); status=$?; docker start "$0"; echo "$output"; exit $status'
        ${agent} docker run --rm --volumes-from ${agent} --entrypoint registry rollcall/registry recover -yes -data-dir=/data`,
        )
        if (!(await within(120, async () => (await askAgent(member, 'has-leader', {})) === true)))
          fail(`${member.name} has not become the leader; see "docker logs ${agent}" there`)
      },
      lacksQuorum,
    ),
    phase(`Let the standbys take over from ${name}`, () =>
      withCluster((cluster) => finishTakeovers(cluster, name), { lostHost: name }),
    ),
    phase(`Abandon ${name}, restore its backups, and recreate its containers on other hosts`, () =>
      withCluster(
        async (cluster) => {
          departure.lacksServices = (await abandon(cluster, ['--yes', '--restore', name], undefined, false)) !== 0
        },
        { lostHost: name, keepsAbandoned: true },
      ),
    ),
    phase(`Remove the vote and the tokens of ${name}`, async () => {
      if ((await askAgent(member, 'find-host', { host: name }, token))?.state === 'unknown') return
      await machine.must(
        `remove ${name}`,
        command`${withToken} bash ${member.folder}/scripts/leave.sh --yes ${name}`,
        `${token}\n`,
      )
    }),
  ].flat()
}

async function finishTakeovers(cluster: Resources, name: string): Promise<void> {
  const waiting = async () => (await unitsOf(cluster)).filter(({ owner, isArmed }) => owner === name && isArmed)
  for (const { project, unit } of await waiting()) {
    const isWaiting = async (): Promise<boolean> =>
      (await waiting()).some((each) => each.project === project && each.unit === unit)
    // The standby may take over automatically at any moment.
    await failOver(cluster, project, unit, true).catch(async (error) => (await isWaiting()) && Promise.reject(error))
  }
  const obstacle = await awaitNoObstacle(
    600,
    async () => (await unitsOf(cluster)).find(({ isStarting, owner }) => isStarting && owner !== name)?.title,
  )
  if (obstacle) fail(`a takeover has not finished (${obstacle}); see "docker rollcall status"`)
}

export function leavingPhases(departure: Departure, { flags }: HostOptions): Phase[] {
  const { name, remaining, remnant, server = remnant } = departure
  const address = remnant ? memberAddress(remnant) : departure.address
  const guarded = address ? remaining.filter(({ hasUfw, settings }) => hasUfw && settings.NETWORK_TUNNEL !== 'yes') : []
  const uninstall = async (host: Server): Promise<void> => {
    for (const question of remnant ? [] : (['removal-risk', 'relay-risk'] as const)) {
      const verdict = await askAgent(host, question, { host: name })
      if (verdict?.ok === false) fail(verdict.obstacle)
      if (!verdict && question === 'removal-risk') fail('the cluster has no leader')
    }
    await runScript(host, 'leave', command`--yes ${when(flags.has('purge'), '--purge')}`)
  }
  return [
    server
      ? phase(
          `Uninstall Rollcall from ${name}, and ${flags.has('purge') ? 'delete' : 'keep'} the data of its agent`,
          () => uninstall(server),
        )
      : [],
    phase(
      `Delete the rules for ${address} from ufw on ${namesOf(guarded)}`,
      async () => {
        for (const host of guarded) await changeUfw(host, 'delete', [address])
      },
      guarded.length > 0,
    ),
    phase(`Disconnect this machine from ${name}`, async () => {
      await withCluster(({ registry }) => unmarkHost(registry, name, 'drained'))
      await saveHostList([], name)
    }),
  ].flat()
}
