/** `docker rollcall host add`, `remove` and `replace`. */
import { print } from 'registrator/print'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { markedHosts, unmarkHost } from '../../store/host-records.ts'
import { UsageError } from '../command-line.ts'
import { recreateProjects } from '../commands/abandon-recreation.ts'
import { confirm } from '../confirmation.ts'
import { recordTarget } from '../sites/entry-addresses.ts'
import { examineMembers, restoreProtection, saveHostList } from './connected-cluster.ts'
import { type Departure, examineDeparture, lossPhases } from './departure.ts'
import { chooseEntrySettings, hasEntryOptions, hasLoadBalancer } from './entry-choice.ts'
import { withLoginAddresses } from './entry-ports.ts'
import { evacuationPhases } from './evacuation.ts'
import { isWitness, namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { managementToken } from './operator-token.ts'
import { reviewAndApply } from './plan-review.ts'
import { checkReleases } from './release-check.ts'
import { disconnectionPhase, leavingPhases } from './removal.ts'
import { offerRotation } from './rotation/rotation-offer.ts'
import { examineListedHosts, examineNewHosts } from './servers.ts'
import { Setup } from './setup-phases.ts'
import { planSetup, runsTraefik } from './setup-plan.ts'
import { sizeNote } from './voting-roles.ts'

const protectionTitle = 'Choose standbys and the receivers of backups, and wait until the standbys are ready'

const labelAdvice = (name: string): string =>
  ` In your Compose files, change any label or constraint that names ${name}.`

/** @param leaving a member that still runs, and hands its role to the new host */
async function planAddition(
  laptop: Laptop,
  options: HostOptions,
  listed: (Server & { isToWitness: boolean })[],
  all: Server[],
  leaving?: Server,
) {
  const stranger = listed.find(({ cluster }) => cluster && cluster !== all[0]?.cluster)
  if (stranger)
    fail(
      `${stranger.machine.label} belongs to another cluster; to remove the host from that cluster, run ${stranger.folder}/scripts/leave.sh --purge there`,
    )
  const members = all.filter(({ name }) => !listed.some((host) => host.cluster && host.name === name))
  const entry = await chooseEntrySettings(options, [leaving ?? [], all].flat().find(runsTraefik))
  const wantsTraefik = hasEntryOptions(options) || (leaving !== undefined && runsTraefik(leaving))
  const [reachedHosts, reachedMembers] = await Promise.all([
    withLoginAddresses(laptop, listed),
    withLoginAddresses(laptop, members),
  ])
  const plan = planSetup({
    listed: reachedHosts,
    members: reachedMembers,
    leaving: leaving?.name,
    subnet: options.values.subnet,
    entry,
    wantsTraefik,
    hasLoadBalancer: hasLoadBalancer(options, all),
  })
  const setup = new Setup(laptop, plan, options)
  await checkReleases([plan.seed], plan.hosts)
  const joining: Phase[] = [
    ...setup.joining(),
    ...phase(`Connect this machine to ${namesOf(plan.hosts)}`, () => saveHostList(laptop, plan.hosts)),
    ...setup.completion(),
    ...phase(
      'Try the ports of Traefik from this machine',
      async () => {
        for (const line of await setup.testEntryPorts()) print(line)
      },
      plan.hosts.some(({ isEntry }) => isEntry) && !setup.defersTraefik,
    ),
  ]
  return { ...plan, setup, joining }
}

export async function addHosts(laptop: Laptop, options: HostOptions): Promise<number> {
  if (options.operands.length === 0 && options.values.witness === undefined)
    throw new UsageError('host add requires a host, such as root@203.0.113.10')
  const [members, abandoned] = await laptop.withCluster(
    async (cluster) =>
      [await examineMembers(laptop, cluster, () => true), await markedHosts(cluster.registry, 'abandoned')] as const,
  )
  const { setup, joining, seed, hosts } = await planAddition(
    laptop,
    options,
    await examineListedHosts(laptop, options),
    members,
  )
  for (const host of hosts) refuseAbandonedName(host, abandoned.has(host.name))
  if (setup.newHosts.length > 0) setup.token = await managementToken(laptop, seed, options, 'adding a host')
  const phases = [
    ...setup.preparation(),
    ...joining,
    ...phase(protectionTitle, () => laptop.withCluster(restoreProtection)),
  ]
  if (await reviewAndApply(options, phases, [...setup.changeNotes, ...setup.notes]))
    print(`Added ${namesOf(hosts)}. Existing containers stay where they are.`)
  return 0
}

function requireRestored({ name, lacksServices }: Departure): void {
  if (lacksServices)
    fail(
      `${name} has left the cluster, but not all of its services are restored (see above). If their data has a backup, fix the cause and run this command again. Otherwise, start these services with empty data: run "docker rollcall compose up -d" in the project's directory`,
    )
}

function refuseAbandonedName({ name, machine }: Server, isAbandoned: boolean): void {
  if (isAbandoned)
    fail(`the name ${name} belongs to a lost host, which might return; choose another name with NAME=${machine.label}`)
}

export async function removeHost(laptop: Laptop, options: HostOptions): Promise<number> {
  const [name] = options.operands
  if (name === undefined || options.operands.length > 1)
    throw new UsageError('host remove requires the name of one host')
  const departure = await examineDeparture(laptop, name, options)
  const { server, remaining } = departure
  const [
    first = fail(`${name} is the last host; to end the cluster, run ${server?.folder}/scripts/leave.sh on that host`),
  ] = remaining
  if (remaining.every(isWitness))
    fail(
      `only the witness would remain, which cannot take the data of ${name}; remove ${first.name} first, or run "docker rollcall host replace ${name} USER@NEW"`,
    )
  const token = departure.isLost ? await managementToken(laptop, first, options, 'removing a lost host') : ''
  const notes = [...departure.notes, sizeNote(remaining.map((host) => ({ ...host, isWitness: isWitness(host) })))]
  if (departure.isOnlyProxy)
    notes.push(
      `Warning: only ${name} runs Traefik, so your sites are down until you run "docker rollcall init --https EMAIL" with the remaining hosts.`,
    )
  if (server && runsTraefik(server) && hasLoadBalancer(options, [server]))
    notes.push(`Take ${name} out of your load balancer before you continue.`)
  const disconnection = disconnectionPhase(laptop, departure)
  const protection = phase(protectionTitle, () => laptop.withCluster(restoreProtection))
  const phases = [
    server ? evacuationPhases(laptop, server, remaining) : lossPhases(laptop, departure, token),
    leavingPhases(laptop, departure, options),
    // Logins to a lost host take long. Any other host must stay in the settings, so that the command can be repeated.
    departure.isLost ? [disconnection, protection].flat() : [protection, disconnection].flat(),
  ]
  if (!(await reviewAndApply(options, phases.flat(), notes))) return 0
  requireRestored(departure)
  print(`Removed ${name}.${departure.isWitness ? '' : labelAdvice(name)}`)
  if (departure.isLost) await offerRotation(laptop, options, name, token)
  return 0
}

/** Exits with status 3 if the services would not survive the loss of any host afterwards. */
export async function replaceHost(laptop: Laptop, options: HostOptions): Promise<number> {
  const [name = '', target] = options.operands
  if (target === undefined || options.operands.length > 2)
    throw new UsageError('host replace requires the name of the old host, and the new host as USER@HOST')
  const [successor] = (await examineNewHosts(laptop, [target])) as [Server]
  const departure = await examineDeparture(laptop, name, options, successor)
  const { server, remaining, isLost, isOnlyProxy } = departure
  if (isLost && isOnlyProxy && !hasEntryOptions(options))
    fail(
      `only ${name} had the settings of Traefik; pass them again with --https EMAIL or --with traefik. No host was changed`,
    )
  // A repeated run corrects the JOIN_IP of a successor that has joined, before it completes that host.
  const hasFormerJoinIp = successor.hasFormerJoinIp || (!server && Boolean(successor.settings.JOIN_IP))
  const { setup, joining, seed, hosts, entryPoint } = await planAddition(
    laptop,
    options,
    [{ ...successor, hasFormerJoinIp, isToWitness: departure.isWitness }],
    [...remaining, ...(server ? [server] : [])],
    server,
  )
  const [added = seed] = hosts
  if (setup.defersTraefik)
    fail(`another site uses Traefik's ports on ${added.name}; stop that site, or pass --switch-over`)
  const isSameMachine = added.name === name && (!departure.address || departure.isAt(added))
  refuseAbandonedName(added, !isSameMachine && (added.name === name || departure.abandoned.includes(added.name)))
  if (isLost || setup.newHosts.length > 0)
    setup.token = await managementToken(laptop, seed, options, 'replacing a host')
  const pointNames = async (): Promise<void> =>
    confirm(`Do your domain names point to ${recordTarget(entryPoint)} now?`, options.flags.has('yes')).catch(() =>
      fail(`${name} stays in the cluster, and keeps serving your sites`),
    )
  const staying = [...hosts, ...remaining.filter(({ name }) => name !== added.name)]
  let survives = false
  const phases = server
    ? [
        setup.preparation(),
        joining,
        evacuationPhases(laptop, server, hosts, staying),
        phase(
          `Wait until you have pointed your domain names to ${recordTarget(entryPoint)}`,
          pointNames,
          isOnlyProxy && !options.flags.has('yes'),
        ),
        leavingPhases(laptop, departure, options, staying),
        disconnectionPhase(laptop, departure),
      ]
    : [
        lossPhases(laptop, departure, setup.token),
        added.cluster && isSameMachine
          ? []
          : [...leavingPhases(laptop, departure, options), ...disconnectionPhase(laptop, departure)],
        setup.preparation(),
        phase(
          `Let the new host use the name ${name}`,
          () => laptop.withCluster(({ registry }) => unmarkHost(registry, name, 'abandoned')),
          isSameMachine && !added.cluster && !departure.isWitness,
        ),
        joining,
      ]
  phases.push(
    phase(
      `Restore what only ${added.name} can run`,
      () =>
        laptop.withCluster(async (cluster) => {
          const incomplete = await recreateProjects(
            cluster,
            [],
            [...(await cluster.records.projects()).keys()],
            new Map(),
          )
          departure.lacksServices = incomplete.length > 0
        }),
      !server && !departure.isWitness,
    ),
    phase(protectionTitle, async () => {
      survives = await laptop.withCluster(restoreProtection)
    }),
  )
  if (!(await reviewAndApply(options, phases.flat(), [...departure.notes, ...setup.changeNotes, ...setup.notes])))
    return 0
  requireRestored(departure)
  print(
    departure.isUnknown
      ? `${name} is not a member, so this run has removed no host. The cluster has ${namesOf(staying)}.`
      : `Replaced ${name}.${isSameMachine || departure.isWitness ? '' : labelAdvice(name)}`,
  )
  if (isLost) await offerRotation(laptop, options, name, setup.token)
  return survives ? 0 : 3
}
