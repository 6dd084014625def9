/**
 * Recovery by `raft/peers.json`, as in Consul, when a majority of the servers is lost for good. The operator stops all servers,
 * writes the file with the remaining ones into each data directory, and starts them. A server applies the file when it starts
 * (`replica/recovery.ts`) and removes it. `raft/peers.info` describes the format.
 */
import { BadRequest, Corrupt, Refused } from '../../errors.ts'
import { parseJsonText } from '../../formats/json-text.ts'
import { addressText, parseAddress } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import type { Configuration, Server } from '../../raft/message.ts'
import {
  describeRecovery,
  formerConfiguration,
  isAlreadyRecovered,
  planRecovery,
  recover,
} from '../../replica/recovery.ts'
import type { StateMachine } from '../../replica/state-machine.ts'
import { writeFileAtomically } from './json-file.ts'
import type { NodeFile } from './node-file.ts'

const file = 'raft/peers.json'
const infoFile = 'raft/peers.info'

const info = `A file peers.json in this folder gives the servers of the cluster by hand. It is the way out when a majority of them
is lost for good, and is not there otherwise.

Stop all servers that are left. Write the same peers.json into this folder of each, a list of the servers that shall go on:

[
  { "id": "adf4238a-882b-9ddc-4a9d-5b6758e4159e", "address": "10.1.0.1:8300", "non_voter": false },
  { "id": "8b6dda82-3103-11e7-93ae-92361f002671", "address": "10.1.0.2:8300", "non_voter": false }
]

"id" is the node id, "id" in node.json of the data directory; "address" is host and server port. "non_voter" may be left
out. A list of addresses, [ "10.1.0.1:8300", "10.1.0.2:8300" ], will do for servers that were in the cluster at these.

Then start them. Each reads the file, goes on with what its log holds, and removes it; a mistake in it ends the start, with
its reason, and changes nothing. Servers that are not in the list have to come back with an empty data directory: they are
of the history that was given up, and not listened to.

For one server that goes on alone "registry recover" does the same, and shows before what it will do.
`

/**
 * Applies the file, if there is one. The recovery is durable when this resolves; after an interruption it starts over.
 * @param machine an empty store, to make a snapshot with
 * @throws Refused, Corrupt naming the file and what is wrong in it: nothing was changed
 */
export async function recoverFromPeersFile(io: Io, nodeFile: NodeFile, machine: StateMachine): Promise<void> {
  const bytes = await io.disk.read(file)
  if (bytes === undefined) return
  let done: Configuration
  try {
    const listed = parsePeers(bytes)
    const former = await formerConfiguration(io)
    const servers = listed.map((server): Server => {
      const id = server.id ?? former.servers.find(({ address }) => address === server.address)?.id
      if (id !== undefined) return { ...server, id }
      throw new Refused(
        `no server of the cluster was at ${server.address}, so its id is not known; give "id" and "address" of each server`,
      )
    })
    const plan = await planRecovery(io, nodeFile.id, servers)
    if (isAlreadyRecovered(plan, nodeFile.cluster)) {
      done = plan.former
      io.log('info', 'raft', `${file} was followed before this start, which was cut short`)
    } else {
      io.log('warn', 'raft', `recovery: found ${file}, recovering the Raft configuration`)
      for (const line of describeRecovery(plan)) io.log('warn', 'raft', `recovery: ${line}`)
      await recover(io, machine, plan)
      done = plan.next
    }
  } catch (error) {
    const message = (error as Error).message
    if (error instanceof Refused || error instanceof BadRequest) {
      throw new Refused(`${file} in the data directory: ${message}; correct the file, or remove it`, { cause: error })
    }
    if (error instanceof Corrupt) {
      throw new Corrupt(`${file} cannot be followed, the log is damaged: ${message}`, { cause: error })
    }
    throw error
  }
  await io.disk.remove(file)
  await io.disk.syncFolder('raft')
  // After the file is removed: until then, the former cluster id shows whether it was applied.
  await nodeFile.saveCluster(done.cluster, done.servers.filter(({ voter }) => voter).length)
  await nodeFile.flush()
  io.log('info', 'raft', `deleted ${file} after it was followed`)
}

/** Writes instructions for operators. A failure is only logged. */
export async function writePeersInfo({ disk, log }: Io): Promise<void> {
  try {
    const known = await disk.read(infoFile)
    if (known !== undefined && new TextDecoder().decode(known) === info) return
    await writeFileAtomically(disk, infoFile, info)
  } catch (error) {
    log('warn', 'raft', `${infoFile} could not be written: ${(error as Error).message}`)
  }
}

type ListedServer = Omit<Server, 'id'> & { id: string | undefined }

/** Accepts a list of servers or of addresses. @throws Refused with the mistake and its place */
export function parsePeers(bytes: Uint8Array): ListedServer[] {
  let value: unknown
  try {
    value = parseJsonText(decodeTextFile(bytes))
  } catch (error) {
    throw new Refused(`it is not JSON: ${(error as Error).message}`, { cause: error })
  }
  if (!Array.isArray(value) || value.length === 0) {
    throw new Refused(`expected a list of servers, each with "id" and "address", received ${shown(value)}`)
  }
  return value.map((each: unknown, at) => {
    const where = `server ${at + 1} of ${value.length}`
    if (typeof each === 'string') return { id: undefined, address: address(each, where), voter: true }
    if (each === null || typeof each !== 'object' || Array.isArray(each)) {
      throw new Refused(`${where}: expected an object with "id" and "address", or an address, received ${shown(each)}`)
    }
    const { id, address: given, non_voter: nonVoter = false, ...rest } = each as Record<string, unknown>
    const [unknown] = Object.keys(rest)
    if (unknown !== undefined)
      throw new Refused(`${where}: expected "id", "address" and "non_voter", received "${unknown}"`)
    if (typeof id !== 'string' || id === '')
      throw new Refused(`${where}: expected "id" to be a node id, received ${shown(id)}`)
    if (typeof given !== 'string')
      throw new Refused(`${where}: expected "address" to be host:port, received ${shown(given)}`)
    if (typeof nonVoter !== 'boolean') {
      throw new Refused(`${where}: expected "non_voter" to be true or false, received ${shown(nonVoter)}`)
    }
    return { id: id.toLowerCase(), address: address(given, where), voter: !nonVoter }
  })
}

function address(text: string, where: string): string {
  try {
    const parsed = parseAddress(text)
    if (parsed.port === 0) throw new BadRequest(`expected a port from 1 on, received "${text}"`)
    return addressText(parsed)
  } catch (error) {
    throw new Refused(`${where}: ${(error as Error).message}`, { cause: error })
  }
}

const shown = (value: unknown) => (value === undefined ? 'nothing' : JSON.stringify(value).slice(0, 100))
