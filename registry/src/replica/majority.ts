/**
 * The condition for every change of the servers: the leader must have heard recently from a majority of the voters that
 * the cluster has after the change. Raft itself allows any change of one server. But a configuration whose majority is
 * dead, or never existed, commits nothing and elects no leader, even if the servers that are alive were enough before
 * the change.
 *
 * Removing a silent server is always possible: the leader hears from a majority of the present voters, and that is more
 * than enough for one voter fewer. Refused are changes that take the vote from a server that is needed, and those that
 * give a vote to a silent server where the others are then no majority. A server that is not in the configuration yet
 * cannot have answered, so adding it as a voter is allowed.
 */
import { MajorityUnheard, Refused } from '../errors.ts'
import type { Millis } from '../model.ts'
import { configurationAfter } from '../raft/configurations.ts'
import type { Configuration, ServerChange, ServerId } from '../raft/message.ts'
import { majority, voters } from '../raft/quorum.ts'

/**
 * The voters after the change and the silent ones among them, if the rest is no majority; undefined: the change is
 * allowed.
 */
export function unheardMajority(
  configuration: Configuration,
  change: ServerChange,
  heard: (id: ServerId) => boolean,
): { voting: ServerId[]; silent: ServerId[] } | undefined {
  const voting = voters(configurationAfter(configuration, change))
  if (change.type === 'add' && !configuration.servers.some(({ id }) => id === change.id)) return undefined
  const before = new Set(voters(configuration))
  if (voting.length === before.size && voting.every((id) => before.has(id))) return undefined
  const silent = voting.filter((id) => !heard(id))
  return voting.length - silent.length >= majority(voting.length) ? undefined : { voting, silent }
}

/** Whether the change is allowed. True for an invalid change, too: `Raft.changeServers` refuses that. */
export function isHeardMajority(
  configuration: Configuration,
  change: ServerChange,
  heard: (id: ServerId) => boolean,
): boolean {
  try {
    return unheardMajority(configuration, change, heard) === undefined
  } catch (error) {
    if (error instanceof Refused) return true
    throw error
  }
}

/** @throws MajorityUnheard, with the silent servers; Refused when the change is invalid */
export function expectHeardMajority(
  configuration: Configuration,
  change: ServerChange,
  heard: (id: ServerId) => boolean,
  within: Millis,
): void {
  const found = unheardMajority(configuration, change, heard)
  if (found === undefined) return
  const { voting, silent } = found
  const address = (id: ServerId) => configuration.servers.find((server) => server.id === id)?.address ?? id
  throw new MajorityUnheard(
    `cannot ${change.type} server ${address(change.id)}: ${silent.map(address).join(', ')} did not respond ` +
      `within ${within} ms, so only ${voting.length - silent.length} of ${voting.length} voters would be ` +
      `reachable, and a quorum needs ${majority(voting.length)}; nothing was changed`,
  )
}
