/** Removes the private network from this host, even if its container is gone. */
import { hostname } from 'node:os'
import { command, docker, showErrors, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { wordsOf } from '../lib/text.ts'
import { hasImage, removeContainer } from './engine.ts'
import { traefikContainer } from './entry-containers.ts'
import type { Installation } from './installation.ts'
import {
  hasDockerNetwork,
  hasRecovery,
  hasTunnel,
  networkCommand,
  networkVolume,
  reasonOf,
  recoveryCommand,
  updateRecovery,
} from './network-container.ts'
import { removeUnits } from './systemd-units.ts'
import { say } from './terminal.ts'

/**
 * Fails while containers are in the network, or if a running agent does not remove this host's entry.
 * @returns the reason why an agent that is down has kept the entry
 */
export async function endNetwork(
  host: Installation,
  agent: 'running' | 'down',
  isConfigured = host.hasNetwork,
): Promise<string> {
  const container = host.container('network')
  const volume = networkVolume(host, 'data')
  let reason = ''
  if (container || volume || isConfigured || hasTunnel() || hasDockerNetwork()) {
    if (container || hasImage('rollcall/network')) reason = await removeNetwork(host, container, agent)
    else sayCleanupCommands()
    // The volume holds the private key of the tunnel.
    if (volume) docker`volume rm ${volume}`.run(showErrors)
  }
  removeContainer('rollcall-network-keeper')
  removeUnits()
  const ranges = command`ip route show type unreachable metric 4210`.lines().map((line) => wordsOf(line)[1])
  if (ranges.length > 0) {
    say(
      `kept the routes that block ${ranges.join(' ')} until the next reboot, because running containers might still send data to these addresses, which would leave this host unencrypted`,
    )
    say('to delete the routes now, run this as root: ip route flush type unreachable metric 4210')
  }
  return reason
}

export function sayKeptEntry(reason: string): void {
  if (reason) say(`could not tell the agent that this host has left the private network: ${reason}`)
}

/** The user's containers in the private network. */
export const networkGuests = (state: 'running' | 'any'): string =>
  docker`ps ${when(state === 'any', '-a')} --filter network=rollcall --format {{.Names}}`
    .lines()
    .filter((name) => !/^rollcall-(network-keeper$|traefik$|recovery$|standby-)/.test(name))
    .join(' ')

/** @returns whether any container cannot do without the network */
export function sayNetworkGuests(host: Installation): boolean {
  const guests = host.container('network') || hasDockerNetwork() ? networkGuests('any') : ''
  if (!guests) return false
  say(
    `the private network will be removed, but these containers are attached to it: ${guests}. They would not be able to start again, and you would have to recreate them`,
  )
  say('to keep a container, detach it first with "docker network disconnect rollcall NAME"')
  return true
}

async function removeNetwork(host: Installation, container: string, agent: 'running' | 'down'): Promise<string> {
  // The running container would create everything again.
  if (container) docker`stop ${container}`.must()
  docker`network disconnect rollcall ${traefikContainer}`.run()
  const hadRecovery = hasRecovery()
  if (hadRecovery) await removeRecovery(host)
  const outcome = await networkCommand(host, ['remove']).start()
  // The program removes the host's catalog entry last.
  if (!outcome.ok && (agent === 'running' || hasDockerNetwork() || hasTunnel())) {
    if (container) docker`start ${container}`.must()
    docker`network connect rollcall ${traefikContainer}`.run()
    if (hadRecovery) await updateRecovery(host)
    fail(`could not remove the private network from this host: ${reasonOf(outcome)}`)
  }
  if (container) docker`rm -v ${container}`.must()
  return outcome.ok ? '' : reasonOf(outcome)
}

async function removeRecovery(host: Installation): Promise<void> {
  // A stop thaws the containers of a running backup.
  if (docker`stop rollcall-recovery`.run(showErrors).ok) docker`rm rollcall-recovery`.must()
  // Docker would pull a missing image.
  if (hasImage('rollcall/network')) await recoveryCommand(host, 'clean', hostname()).start()
  const placeholders =
    docker`ps -aq --filter name=^/?rollcall-standby- --filter name=^/?rollcall-job- --filter label=rollcall.settings`.lines()
  if (placeholders.length > 0) docker`rm -fv ${placeholders}`.must()
  say(
    'this host no longer takes part in backups or failover. Run "docker rollcall compose up -d" for each project that has either, which chooses other hosts',
  )
}

/** Only root sees the rules. */
function sayCleanupCommands(): void {
  const commands = [
    when(hasDockerNetwork(), 'docker network rm rollcall'),
    when(hasTunnel(), 'ip link delete dev rollcall'),
    when(/:ROLLCALL[ -]/.test(command`iptables-save`.text()), 'iptables-save | grep -v ROLLCALL | iptables-restore'),
    ...['netdev', 'bridge'].map((family) =>
      when(command`nft list table ${family} rollcall`.succeeds(), `nft delete table ${family} rollcall`),
    ),
  ].flat()
  if (commands.length > 0)
    say(
      `cannot remove the private network, because the image rollcall/network is missing. To remove it, run this as root:\n  ${commands.join('\n  ')}`,
    )
}
