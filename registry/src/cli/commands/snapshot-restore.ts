/** `snapshot restore`: replaces the state of the cluster. */
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { type Client, UnexpectedAnswer } from '../../client/client.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { readArchive } from '../../http/endpoints/snapshot/archive.ts'
import { compression } from '../../io/node-compression.ts'
import { shortened } from '../../lib/counts.ts'
import { consulServiceId } from '../../model.ts'
import { defineCommand } from '../command.ts'
import { confirmedOrYes } from '../confirmation.ts'
import { fileArgument, openSnapshot } from './shared/snapshot-file.ts'

/** The cluster's current content, as the subject of a sentence. */
async function presentState({ kv, catalog }: Client): Promise<string> {
  try {
    const [keys, services, nodes] = await Promise.all([kv.keys(''), catalog.services(), catalog.nodes()])
    const counts = [keys.value, Object.keys(services.value), nodes.value].map(({ length }) =>
      length.toLocaleString('en-US'),
    )
    return `The cluster's keys (${counts[0]}), services (${counts[1]}) and nodes (${counts[2]})`
  } catch {
    // Restoring needs other permissions than reading.
    return "The cluster's keys, services and nodes"
  }
}

/** When the snapshot was taken. @throws Refused for a file that is damaged */
async function originOf(file: string): Promise<string> {
  const { ID, Index } = await readArchive(createReadStream(file), compression)
  const at = new Date(Number(ID.split('-').at(-1)))
  return Number.isNaN(at.getTime()) ? `index ${Index}` : `${at.toISOString().slice(0, 16).replace('T', ' ')} UTC`
}

/** Whether the token that has just been used does not exist any more. */
const isUnknownNow = (client: Client) =>
  client.acl.token.self().then(
    () => false,
    (error: Error) => error instanceof UnexpectedAnswer && error.text.includes('ACL not found'),
  )

/** The cluster's naming scheme; undefined if the agent does not tell. */
const namingOf = ({ operator }: Client) =>
  operator.names().then(
    ({ Scheme }) => Scheme,
    () => undefined,
  )

/** Hosts that have instances but no agent. None if the agent does not tell. */
async function hostsWithoutAgent({ operator }: Client): Promise<string[]> {
  const { Hosts = [], Services = [] } = (await operator.status().catch(() => undefined)) ?? {}
  const used = new Set(Services.flatMap((service) => (service.Name === consulServiceId ? [] : service.Hosts)))
  return Hosts.filter(({ Name, Role }) => Role === 'external' && used.has(Name)).map(({ Name }) => Name)
}

export const restoreSnapshot = defineCommand({
  usage: 'snapshot restore [options] FILE',
  help: `The restore is atomic: it replaces the state on all servers, or changes nothing. Running agents add their
services back to the catalog shortly afterwards. In a terminal, the command asks for confirmation first. Use "-" to read
the snapshot from standard input.

    $ registry snapshot restore backup.snap`,
  errorPrefix: 'Error restoring snapshot',
  flags: [
    datacenterFlag,
    idleStaleFlag,
    booleanFlag('yes', 'Do not ask for confirmation. The command only asks when it runs in a terminal.'),
  ],
  async run(call) {
    const { client, calledAs, args, out, err, prompt, progress } = call
    const file = fileArgument(args)
    const bytes = await openSnapshot(file, err)
    if (bytes === undefined) return 1
    // Something else than a file, such as a pipe, can be read only once.
    const found = file === '-' ? undefined : await stat(file)
    const total = found?.isFile() ? found.size : undefined
    // Consul never asks.
    if (prompt !== undefined && calledAs === 'registry' && !call.flags.yes) {
      const origin = total === undefined ? '' : ` from ${await originOf(file)}`
      const question = `${await presentState(client)} will be replaced with the contents of the snapshot${origin}.`
      if (!(await confirmedOrYes(call, question))) {
        bytes.destroy()
        return 1
      }
    }
    const former = calledAs === 'registry' ? await namingOf(client) : undefined
    await progress('Restoring', { total }, ({ counted }) =>
      client.snapshot.restore(Readable.toWeb(Readable.from(counted(bytes))) as ReadableStream<Uint8Array>),
    )
    out('Restored snapshot')
    const naming = former && (await namingOf(client))
    if (naming && naming !== former) {
      err(
        `The snapshot changed the container naming scheme from "${former}" to "${naming}". To change it back, run "registry names ${former}".`,
      )
    }
    const agentless = calledAs === 'registry' ? await hostsWithoutAgent(client) : []
    if (agentless.length > 0) {
      err(
        `No agent of this cluster is running on ${shortened(agentless)}. DNS still returns the instances registered there, but their health is not checked. ` +
          'A host that used to have an agent is removed within minutes, unless its agent joins. Other hosts remain in the catalog.',
      )
    }
    if (await isUnknownNow(client)) {
      err(
        "The snapshot replaced the cluster's ACL tokens, and the token that you used no longer exists. Use a management token that was valid " +
          'when the snapshot was taken. If you do not have one, run "acl bootstrap" for instructions on creating a new one.',
      )
    }
    return 0
  },
})
