/** The encryption keys of several agents, without the rest of an agent, on a simulated network. */

import type { KeyReport } from '../../src/agent/agent-api.ts'
import { Deadlines } from '../../src/agent/deadlines.ts'
import { EncryptedChannel } from '../../src/agent/encryption/encrypted-channel.ts'
import { KeyRotation } from '../../src/agent/encryption/key-rotation.ts'
import { Keyring } from '../../src/agent/encryption/keyring.ts'
import type { StoredKeyring } from '../../src/agent/encryption/keyring-file.ts'
import type { Member } from '../../src/model.ts'
import { type WiredStation, Wires } from './wires.ts'

export interface KeyNode {
  name: string
  keys: KeyRotation
  stored: StoredKeyring | undefined
  station: WiredStation
  channel: EncryptedChannel
  datacenter: string
  /** The address in the WAN pool, for a server. */
  wanStored: StoredKeyring | undefined
  far: WiredStation | undefined
  /** Sets the error of the disk from now on. */
  failure: Error | undefined
}

/** Creates LAN pools, one per datacenter. The first members of each are servers; all servers are in a WAN pool. */
export function keyPools(layout: Record<string, readonly (readonly string[] | undefined)[]>, serversEach = 1) {
  const wires = new Wires()
  const deadlines = new Deadlines()
  const lans = new Map<string, Member[]>()
  const servers: Member[] = []
  const rules = { verifyIncoming: true, verifyOutgoing: true }
  const nodes: KeyNode[] = []
  const node = (datacenter: string, place: number, at: number, texts: readonly string[] | undefined) => {
    const lan = lans.get(datacenter) as Member[]
    const name = `${datacenter === 'dc1' ? 'n' : `${datacenter}-n`}${at + 1}`
    const member = (suffix: string, host: string): Member => {
      return {
        name: name + suffix,
        address: { host, port: 8301 },
        status: 'alive',
        tags: { dc: datacenter },
        incarnation: 1,
      }
    }
    const made = { failure: undefined as Error | undefined }
    const pool = (kind: 'lan' | 'wan', own: Member, members: Member[]) => {
      members.push(own)
      const station = wires.station(own.address.host, kind)
      const keyring = texts === undefined ? undefined : new Keyring(texts)
      const change: StoredKeyring['change'] = async (...given) => {
        if (made.failure !== undefined) throw made.failure
        keyring?.replace(keyring.withChange(...given), wires.now)
      }
      const channel = new EncryptedChannel(station.io, kind, keyring, rules)
      return {
        station,
        pool: { name: own.name, members: () => members, channel, stored: keyring && { keyring, change } },
      }
    }
    const near = pool('lan', member('', `10.${place}.0.${at + 1}`), lan)
    const far =
      at < serversEach ? pool('wan', member(`.${datacenter}`, `10.10${place}.0.${at + 1}`), servers) : undefined
    const { io } = near.station
    const keys = new KeyRotation({ io, deadlines, datacenter, lan: near.pool, wan: far?.pool })
    const { stored, channel } = near.pool
    nodes.push(
      Object.assign(made, {
        name,
        keys,
        stored,
        station: near.station,
        datacenter,
        far: far?.station,
        wanStored: far?.pool.stored,
        channel,
      }),
    )
  }
  for (const [place, [datacenter, keyrings]] of Object.entries(layout).entries()) {
    lans.set(datacenter, [])
    for (const [at, texts] of keyrings.entries()) node(datacenter, place, at, texts)
  }
  const server = nodes[0] as KeyNode
  /** The time that a caller waits for members that do not answer. */
  const operate = async (operation: Parameters<KeyRotation['operate']>[0]) => {
    let outcome: KeyReport[] | Error | undefined
    server.keys.operate(operation).then(
      (pools) => {
        outcome = pools
      },
      (error: Error) => {
        outcome = error
      },
    )
    for (let turns = 0; turns < 10 && outcome === undefined; turns++) {
      await wires.settle()
      wires.now += 5_000
      deadlines.tick(wires.now)
    }
    if (outcome instanceof Error) throw outcome
    return (outcome ?? []).map(({ wan, datacenter, error, failures, keys, primaryKeys, members: size }) => ({
      pool: wan ? 'wan' : datacenter === 'dc1' ? 'lan' : datacenter,
      size,
      keys,
      primary: primaryKeys,
      problems: error === '' ? [] : [error, ...failures.map(({ name, reason }) => `${name}: ${reason}`)],
    }))
  }
  const texts = () => nodes.map(({ stored }) => stored?.keyring.texts)
  return { wires, deadlines, members: lans.get('dc1') as Member[], servers, nodes, server, operate, texts }
}
