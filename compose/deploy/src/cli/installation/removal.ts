/** The last steps for a host whose work has moved: uninstalls Rollcall, and makes the other hosts and this machine forget the host. */
import { printError } from 'registrator/print'
import { Failure, fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { TurnLock } from 'rollcall-installer/lib/turn-lock'
import { unmarkHost } from '../../store/host-records.ts'
import { memberAddress } from './address-choices.ts'
import { exclusionPhase } from './allowed-sources.ts'
import { awaitNoObstacle, saveHostList } from './connected-cluster.ts'
import type { Departure } from './departure.ts'
import { namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { refresh } from './servers.ts'

/** The lock also ends when the host has left. */
const lockSeconds = 120

/** @param staying the members when these phases run */
export function leavingPhases(
  laptop: Laptop,
  departure: Departure,
  { flags }: HostOptions,
  staying: readonly Server[] = departure.remaining,
): Phase[] {
  const { name, remnant, server = remnant } = departure
  const address = remnant ? memberAddress(remnant) : departure.address
  const guarded = address
    ? staying.filter(({ firewall, settings }) => firewall && settings.NETWORK_TUNNEL !== 'yes')
    : []
  const uninstall = async (host: Server): Promise<void> => {
    const lock = new TurnLock((question, args) => host.machine.ask(question, args), {
      host: name,
      purpose: 'removal',
      seconds: lockSeconds,
    })
    let keptSettings: string[]
    try {
      if (!remnant) await takeTurn(laptop, host, lock)
      keptSettings = await laptop.deleteBackupSettings(host, staying)
      if (!remnant) await requireSafeRemoval(host)
      await host.machine.leave({ deletesData: flags.has('purge') })
    } finally {
      const [member = host] = staying
      await lock.release((question, args) => member.machine.ask(question, args))
    }
    for (const path of [...keptSettings, ...(await laptop.deleteKeptSecrets(host, staying))])
      printError(
        `Warning: ${name} keeps the secrets in ${path}, which may be the only copy. Save that file, and delete it there.`,
      )
  }
  return [
    server
      ? phase(
          `Uninstall Rollcall from ${name}, and delete the cluster's secrets${flags.has('purge') ? " and Rollcall's images" : ''} there`,
          () => uninstall(server),
        )
      : [],
    phase(
      `Delete the rules for ${address} from the firewall of ${namesOf(guarded)}`,
      async () => {
        for (const { machine } of guarded) await machine.changeFirewall({ action: 'delete', peers: [address] })
      },
      guarded.length > 0,
    ),
    phase(`Remove the address of ${name} from the settings of ${namesOf(staying)}`, async () => {
      for (const host of staying) await correctJoinAddresses(host, name)
    }),
    exclusionPhase(address, staying, server),
  ].flat()
}

/** Afterwards, a command knows the host only if the host was abandoned. */
export const disconnectionPhase = (laptop: Laptop, { name }: Departure): Phase[] =>
  phase(`Disconnect this machine from ${name}`, async () => {
    await laptop.withCluster(({ registry }) => unmarkHost(registry, name, 'drained'))
    await saveHostList(laptop, [], name)
  })

/** An upgrade or a reboot that is under way has counted on this host's vote. */
async function takeTurn({ clock }: Laptop, host: Server, lock: TurnLock): Promise<void> {
  await requireSafeRemoval(host)
  const obstacle = await awaitNoObstacle(clock, 300, async () =>
    (await lock.acquire())
      ? undefined
      : `${host.name} was not removed, because another host is being upgraded, rebooted or removed`,
  )
  if (obstacle) fail(obstacle)
}

/** The quorum comes last, because another host may fail at any moment. */
async function requireSafeRemoval({ machine, name }: Server): Promise<void> {
  const relay = await machine.ask('relay-risk', { host: name })
  if (relay?.ok === false) fail(relay.obstacle)
  const quorum = await machine.ask('removal-risk', { host: name })
  if (!quorum?.ok) fail(quorum?.obstacle ?? `the agent of ${name} does not respond, or the cluster has no leader`)
}

/** The user may lack the permission to write the settings, and the next upgrade corrects them too. */
async function correctJoinAddresses(host: Server, removed: string): Promise<void> {
  const warn = (reason: string): void =>
    printError(
      `Warning: JOIN_IP in ${host.folder}/compose/.env on ${host.name} may still have the address of ${removed}: ${reason}`,
    )
  try {
    // A host that has joined in this command has a new agent.
    await refresh(host)
    if ((await host.machine.correctJoinAddresses(removed)).state === 'unknown') warn('the agent does not respond')
  } catch (error) {
    if (!(error instanceof Failure)) throw error
    warn(error.message)
  }
}
