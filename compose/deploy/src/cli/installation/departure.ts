/** Takes a host out of the cluster. A running host hands its work over, and a lost host is abandoned. */
import { entryService } from 'registry/entry-point'
import { nameserversLabel } from 'registry/spanning-networks'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { hostsAndWitnesses, isWitnessName } from '../../engine/cluster.ts'
import { dataOnHost } from '../../model/recorded-data.ts'
import type { Resources } from '../../resources/resources.ts'
import { excludedHosts } from '../../store/host-records.ts'
import { readMembers } from '../access/members.ts'
import { readSettings } from '../access/settings.ts'
import { abandonHost } from '../commands/abandon.ts'
import { failOver } from '../commands/failover.ts'
import { requireMember } from '../commands/hosts.ts'
import { awaitNoObstacle, examineMembers, unitsOf } from './connected-cluster.ts'
import { isWitness, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'

export interface Departure {
  name: string
  /** Empty if the host is no longer a member. */
  address: string
  /** Set if the host runs. */
  server: Server | undefined
  /** Without a `server`, false means that an earlier run has removed the host. */
  isLost: boolean
  /** Stays true after the host has left, so that a repeated `replace` passes the role on. */
  isWitness: boolean
  /** The name is misspelled, or an earlier run has removed every trace of the host. */
  isUnknown: boolean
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

export const examineDeparture = (
  laptop: Laptop,
  name: string,
  { flags }: HostOptions,
  successor?: Server,
): Promise<Departure> =>
  laptop.withCluster(
    async (cluster) => {
      const { registry } = cluster
      const { abandoned, witnesses } = await excludedHosts(registry)
      const takesName = (successor?.chosenName || successor?.name) === name
      // After an interruption, the member of this name may be the new host.
      const isReplaced = takesName && successor?.cluster !== ''
      const { address = '' } = (!isReplaced && (await readMembers(registry)).find((each) => each.name === name)) || {}
      const url = readSettings(process.env)?.hosts.find((host) => host.name === name)?.url
      const isUnlisted = !url && ![...abandoned, ...witnesses].includes(name) && !takesName
      if (isUnlisted && !successor?.cluster) requireMember(cluster, name)
      const { value: gossip } = await inRegistry(() => registry.agent.members())
      const runs = (host: string): boolean => gossip.some(({ Name, Status }) => Name === host && Status === alive)
      const isAlive = address !== '' && runs(name)
      if (isAlive && abandoned.includes(name))
        fail(
          `${name} was abandoned, but runs again; shut the host down, or run "docker rollcall readmit ${name}" first`,
        )
      if (address && !isAlive) await requireLost(cluster, name)
      const members = await examineMembers(laptop, cluster, (other) =>
        other === name ? isAlive || isReplaced : !abandoned.includes(other) && (isAlive || runs(other)),
      )
      const server = isAlive ? members.find((each) => each.name === name) : undefined
      const remaining = members.filter((each) => each !== server)
      const member =
        members.find((each) => !isWitness(each)) ??
        fail('no other host is reachable; create a new cluster, and restore your backups there')
      const lacksQuorum = !(await findsLeader(laptop, member, 10))
      if (
        lacksQuorum &&
        (isAlive || remaining.length > 1 || (await inRegistry(() => registry.status.peers())).value.length > 2)
      )
        fail('the cluster has no leader; see docs/guides/backup-and-recovery.md')
      if (lacksQuorum && !flags.has('recover'))
        fail(
          `${member.name} alone has no quorum. Make sure that ${name} is switched off and never starts again with its data, then add --recover`,
        )
      const { value: proxies } = await inRegistry(() => registry.catalog.service(entryService, { stale: true }))
      const isLost = !isAlive && !isReplaced && (address !== '' || abandoned.includes(name))
      const former =
        url && !address && !isLost && !takesName
          ? await laptop.examineServers([{ url, chosenName: name }]).catch(() => [])
          : []
      const remnant = former.find(
        (host) => host.settings.NODE_NAME === name && host.installation && !host.isAgentRunning,
      )
      return {
        name,
        address,
        server,
        isLost,
        remnant,
        remaining,
        abandoned,
        lacksQuorum,
        isWitness: isWitnessName(cluster, name) || witnesses.includes(name),
        isUnknown: isUnlisted && address === '',
        isOnlyProxy: proxies.length > 0 && proxies.every(({ Node }) => Node === name),
        notes: await dataNotes(cluster, name, isLost, isAlive),
        isAt: (other) => other.url === url || other.addresses.some((each) => each.address === address),
      }
    },
    { keepsAbandoned: true },
  )

async function findsLeader({ clock }: Laptop, { machine }: Server, seconds: number): Promise<boolean> {
  const obstacle = await awaitNoObstacle(clock, seconds, async () =>
    (await machine.ask('has-leader', {})) ? undefined : 'the cluster has no leader',
  )
  return !obstacle
}

/** A reachable host is lost only if it was wiped. */
async function requireLost(cluster: Resources, name: string): Promise<void> {
  const reachable = await Promise.all(hostsAndWitnesses(cluster).map((hosts) => hosts.reachable()))
  const { engine } = reachable.flat().find((host) => host.name === name) ?? {}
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

export function lossPhases(laptop: Laptop, departure: Departure, token: string): Phase[] {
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
        await machine.continueAlone()
        if (!(await findsLeader(laptop, member, 120)))
          fail(`${member.name} has not become the leader; see "docker logs ${agent}" there`)
      },
      lacksQuorum,
    ),
    departure.isWitness ? [] : rescuePhases(laptop, departure),
    phase(`Remove the vote and the tokens of ${name}`, async () => {
      if ((await machine.ask('find-host', { host: name }, token))?.state === 'unknown') return
      await machine.removeLostHost({ name, managementToken: token })
    }),
  ].flat()
}

function rescuePhases(laptop: Laptop, departure: Departure): Phase[] {
  const { name } = departure
  return [
    phase(`Let the standbys take over from ${name}`, () =>
      laptop.withCluster((cluster) => finishTakeovers(cluster, name), { lostHost: name }),
    ),
    phase(`Abandon ${name}, restore its backups, and recreate its containers on other hosts`, () =>
      laptop.withCluster(
        async (cluster) => {
          const abandonment = { name, isConfirmed: true, restores: true, advises: false }
          departure.lacksServices = (await abandonHost(cluster, abandonment, laptop.resourcesOf)).lacksServices
        },
        { lostHost: name, keepsAbandoned: true },
      ),
    ),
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
    cluster.clock,
    600,
    async () => (await unitsOf(cluster)).find(({ isStarting, owner }) => isStarting && owner !== name)?.title,
  )
  if (obstacle) fail(`a takeover has not finished (${obstacle}); see "docker rollcall status"`)
}
