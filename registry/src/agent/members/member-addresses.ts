/** The addresses of this cluster's hosts and of the servers of other datacenters, for the check of sources. */
import { parseAddress } from '../../io/address.ts'
import type { Member } from '../../model.ts'
import type { NodeFile } from '../storage/node-file.ts'

export interface MemberAddresses {
  /** Addresses of the members that have not left, and of the servers in Raft's configuration. */
  current: string[]
  /** Addresses that the data directory remembers. Their hosts may have left, or may be away. */
  former: string[]
}

/** @param peers `host:port` of each server */
export function memberAddresses(
  members: readonly Member[],
  peers: readonly string[],
  saved: Pick<NodeFile, 'members' | 'hosts' | 'wan' | 'publicAddresses'>,
): MemberAddresses {
  const present = members.filter(({ status }) => status !== 'left')
  return {
    current: [...present.map(({ address }) => address.host), ...peers.flatMap(hostOf)],
    former: [
      ...Object.values(saved.publicAddresses),
      ...saved.hosts.map(({ address }) => address.host),
      ...[...saved.members, ...saved.wan.map(({ address }) => address)].flatMap(hostOf),
    ],
  }
}

/** A file that was edited by hand may have an invalid address. */
function hostOf(text: string): string[] {
  try {
    return [parseAddress(text, 0).host]
  } catch {
    return []
  }
}
