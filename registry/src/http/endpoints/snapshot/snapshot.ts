/** `/v1/snapshot`: saves the whole state as an archive, and replaces the state with that of an archive. */

import type { AgentApi, StatePart, StateSource } from '../../../agent/agent-api.ts'
import { BadRequest, Refused } from '../../../errors.ts'
import type { Compression } from '../../../io/io.ts'
import type { Index, Millis } from '../../../model.ts'
import { agentKeysPrefix } from '../../../notifications/notification-state.ts'
import { type Command, decodeCommand, encodeCommand } from '../../../store/command.ts'
import type { StoreView } from '../../../store/view.ts'
import { bodyChunks, readBody } from '../../body.ts'
import { forwardRequest } from '../../datacenter-forwarding.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { needs } from '../../permissions.ts'
import { empty, type HttpResponse, text } from '../../response.ts'
import { expectLocalDatacenter, freshView, indexHeaders, parseReadOptions } from '../../store-reads.ts'
import { warnOfNoEffect } from '../mesh/config-entries.ts'
import { readArchive, writeArchive } from './archive.ts'
import { StateReader, statePieces } from './state-records.ts'

const shortMax = 64 * 1024

/** An archive has the secrets of tokens, if there are any. */
const hasSecrets = ({ api: { view } }: EndpointCall) =>
  view.acl.wasUsed || view.queries().value.some(({ tokenHash }) => tokenHash !== undefined)

export const snapshotEndpoints: Endpoints = {
  'GET /v1/snapshot': {
    summary: 'Returns a snapshot of the whole cluster state as an archive.',
    permission: needs('acl', 'write'),
    hasArchive: true,
    needsServer: hasSecrets,
    answer: save,
  },
  'PUT /v1/snapshot': {
    summary: 'Replaces all cluster state with the contents of a snapshot archive.',
    permission: needs('acl', 'write'),
    hasArchive: true,
    datacenter: 'checked',
    forward: restoreElsewhere,
    answer: restore,
  },
}

export const snapshotPartEndpoints: Endpoints = {
  'PUT /v1/snapshot/part': {
    summary: 'Receives part of a snapshot that is being restored from another datacenter. Used only by agents.',
    permission: needs('acl', 'write'),
    datacenter: 'ignored',
    bodyLimit: () => ({ option: 'kv_max_value_size', bytes: partMax }),
    answer: applyPart,
  },
}

async function save(call: EndpointCall): Promise<HttpResponse> {
  const { compression: packing } = call.services
  if (packing === undefined) return empty(404)
  const read = parseReadOptions(call)
  expectLocalDatacenter(call)
  const fresh = await freshView(call.api, read)
  const stale = read.freshness === 'stale'
  const { index, pieces } = await stateArchive(call.api, fresh.view, call.services.clock.wall(), packing, stale)
  return {
    status: 200,
    headers: { 'Content-Type': 'application/x-gzip', ...indexHeaders(index, fresh, read) },
    ...(await bodyOf(pieces)),
  }
}

/** Everything in `view`, as an archive. @param stale there may be no leader @throws NoLeader */
export async function stateArchive(
  api: AgentApi,
  view: StoreView,
  wall: Millis,
  packing: Compression,
  stale = false,
): Promise<{ index: Index; pieces: AsyncIterable<Uint8Array> }> {
  const servers = await api.operator.servers(stale).catch((error) => {
    // A stale snapshot must also work on a server that has lost its leader.
    if (!stale) throw error
    return []
  })
  // Read in one turn of the event loop, so that term and state belong together.
  const { term } = api.snapshots
  const everything = view.exportState()
  const { index } = everything
  const pieces = () => statePieces(everything, api.acl.digest)
  return { index, pieces: writeArchive({ index, term, servers, at: wall, pieces }, packing) }
}

/** Reads an archive as a restore does, and changes nothing. @throws Refused for one that could not be restored */
export async function checkArchive(
  packed: AsyncIterable<Uint8Array>,
  { identity, acl }: AgentApi,
  packing: Compression,
): Promise<void> {
  await readState(packed, packing, new StateReader(identity.datacenter, acl.digest), async () => {})
}

function restore(call: EndpointCall): Promise<HttpResponse> {
  const { identity, snapshots } = call.api
  return restoreArchive(call, identity.datacenter, (read) => snapshots.restore(read))
}

/**
 * An archive is as large as the state, but a forwarded request must fit in one frame. So we read it here and send its
 * parts.
 */
function restoreElsewhere(call: EndpointCall, datacenter: string): Promise<HttpResponse> {
  const write = async (command: Command) => {
    const part = { datacenter, path: '/v1/snapshot/part', body: encodeCommand(command) }
    const { status, body } = await forwardRequest(call, part)
    const text = Buffer.from(body).toString()
    if (status !== 200) throw new Refused(`datacenter ${datacenter} rejected part of the snapshot: ${status} ${text}`)
    return { index: Number(text) }
  }
  return restoreArchive(call, datacenter, (read) => call.api.snapshots.restore(read, write))
}

/** Size limit of a forwarded part, which must fit in a frame. */
const partMax = 8 * 1024 * 1024

/** Receives the parts of a restore from an agent of another datacenter. */
async function applyPart(call: EndpointCall): Promise<HttpResponse> {
  if (call.request.forwardedBy === undefined) return empty(404)
  const command = decodeCommand(await readBody(call))
  if (!command.type.startsWith('replacement.'))
    throw new BadRequest(`expected a snapshot part, received ${command.type}`)
  return text(200, String((await call.api.write(command)).index))
}

async function restoreArchive(
  call: EndpointCall,
  datacenter: string,
  put: (give: StateSource) => Promise<Index>,
): Promise<HttpResponse> {
  const { compression: packing } = call.services
  if (packing === undefined) return empty(404)
  const kept = await call.api.snapshots.spool(bodyChunks(call.request))
  try {
    const read = (take: (part: StatePart) => Promise<void>) =>
      readState(kept.read(), packing, new StateReader(datacenter, call.api.acl.digest), take)
    let hasConfigEntries = false
    // Verify the whole archive before any of it is used.
    const { meta, leftOut } = await read(async ({ rows }) => {
      hasConfigEntries ||= rows.some(({ type }) => type === 'config.set')
    })
    if (hasConfigEntries) call.once(warnOfNoEffect)
    for (const [what, count] of leftOut) {
      call.services.log('warn', 'consul', `skipped snapshot data that this cluster does not support: ${what}`, {
        count,
      })
    }
    const index = await put((take) =>
      read(({ rows, pairs }) =>
        take({
          rows,
          // Leaves out the agents' own keys, or agents would report the problems of that time.
          pairs: pairs.filter(([key]) => !key.startsWith(agentKeysPrefix)),
        }),
      ),
    )
    call.services.log('info', 'consul', 'Restored snapshot', { id: meta.ID, index })
  } finally {
    await kept.remove()
  }
  return empty()
}

async function readState(
  packed: AsyncIterable<Uint8Array>,
  packing: Compression,
  reader: StateReader,
  take: (part: StatePart) => Promise<void>,
) {
  const meta = await readArchive(packed, packing, async (piece) => {
    for (const part of reader.add(piece)) await take(part)
  })
  await take(reader.finish())
  return { meta, leftOut: reader.skipped }
}

/** A short body is sent with its length; a long one is streamed. */
async function bodyOf(pieces: AsyncIterable<Uint8Array>): Promise<Pick<HttpResponse, 'body' | 'stream'>> {
  const iterator = pieces[Symbol.asyncIterator]()
  const first: Uint8Array[] = []
  for (let bytes = 0; bytes < shortMax; bytes += first.at(-1)?.length ?? 0) {
    const { done, value } = await iterator.next()
    if (done === true) return { body: Buffer.concat(first) }
    first.push(value)
  }
  const stream = new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        const held = first.shift()
        const { done, value } = held === undefined ? await iterator.next() : { value: held }
        if (done === true) controller.close()
        else controller.enqueue(value)
      },
      async cancel() {
        await iterator.return?.()
      },
    },
    { highWaterMark: 0 },
  )
  return { body: '', stream }
}
