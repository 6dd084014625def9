/**
 * Responses with lists of any length: filtered and encoded in time slices, so that a long list does not delay other requests.
 * Relies on rows that do not change meanwhile (`CatalogView`, or a copy). A long list is streamed as fast as its client reads,
 * and is in memory whole only when several clients share the response (`shared-bodies.ts`).
 */

import { encode, Indenting } from '../../formats/encode-json.ts'
import { requestSliceLength, TimeSlice } from '../../io/time-slice.ts'
import type { Steps } from '../../lib/steps.ts'
import type { EndpointCall } from '../endpoint.ts'
import type { HttpServices } from '../http-options.ts'
import { ClientDisconnected, expectConnected } from '../request.ts'
import { type HttpResponse, jsonType } from '../response.ts'
import { FailedRead } from '../store-reads.ts'
import { filterOf } from './filter.ts'
import type { FilterSchema } from './filter-selector.ts'

/** Up to this many rows are encoded at once, which is faster and can be cached (`json-cache.ts`). */
export const cachedRowsMax = 500

/** A response with more characters than this is streamed. */
const wholeMax = 512 * 1024
/** Size of a streamed piece, in characters. */
const pieceMax = 64 * 1024

export interface ListSource<Row, Json = unknown> {
  rows: Iterable<Row>
  /** Selects rows; by default all. */
  matches?: ((row: Row) => boolean) | undefined
  /** Sorts the rows; by default they keep their order. */
  order?: ((rows: Row[]) => Row[]) | undefined
  toJson: (row: Row) => Json
  /** The fields that `?filter` can select. If absent, `?filter` has no effect. */
  filterSchema?: FilterSchema
}

/** @throws FailedRead for a filter that is invalid or takes too long; ClientDisconnected */
export async function listResponse<Row, Json>(
  call: EndpointCall,
  list: ListSource<Row, Json>,
  headers?: Record<string, string>,
): Promise<HttpResponse<Json[]>> {
  const rows = await selectRows(call, list)
  return piecesResponse(
    call,
    jsonPieces('[', rows, (row) => encode(list.toJson(row)), ']'),
    headers,
  )
}

/** The rows of the response, in order. @throws as `listResponse` */
export async function selectRows<Row>(call: EndpointCall, list: ListSource<Row>): Promise<Iterable<Row>> {
  const { rows, matches, order, toJson, filterSchema } = list
  try {
    const keep = filterSchema && filterOf(call, filterSchema)
    if (matches === undefined && order === undefined && keep === undefined) return rows
    const is = (row: Row) => (matches === undefined || matches(row)) && (keep === undefined || keep(toJson(row)))
    const all: Row[] = []
    await forEachSliced(call, rows, (row) => {
      if (is(row)) all.push(row)
    })
    return order === undefined ? all : order(all)
  } catch (error) {
    if (error instanceof ClientDisconnected) throw error
    throw new FailedRead('the filter failed', { cause: error })
  }
}

/** The rows that pass the filter, if there is one. @throws Refused, ClientDisconnected */
export async function filteredRows<Row>(
  call: EndpointCall,
  rows: Row[],
  keep: ((row: Row) => boolean) | undefined,
): Promise<Row[]> {
  if (keep === undefined) return rows
  const kept: Row[] = []
  await forEachSliced(call, rows, (row) => {
    if (keep(row)) kept.push(row)
  })
  return kept
}

/** @throws ClientDisconnected */
export async function forEachSliced<Row>(
  call: EndpointCall,
  rows: Iterable<Row>,
  act: (row: Row) => void,
): Promise<void> {
  const slices = sliceOf(call.services)
  for (const row of rows) {
    act(row)
    if (!slices.isOver) continue
    await slices.yield()
    expectConnected(call.request.client)
  }
}

/** @throws ClientDisconnected */
export function inSlices<Result>({ services, request }: EndpointCall, steps: Steps<Result>): Promise<Result> {
  const sliceTurn = async (): Promise<void> => {
    await services.sliceTurn?.()
    expectConnected(request.client)
  }
  return sliceOf({ clock: services.clock, sliceTurn }).run(steps)
}

function sliceOf({ clock, sliceTurn = async () => {} }: Pick<HttpServices, 'clock' | 'sliceTurn'>): TimeSlice {
  return new TimeSlice({ clock, turn: sliceTurn }, requestSliceLength)
}

/** Compact JSON in pieces that `Indenting` accepts. @param toJson encodes one member of the list or map */
export function* jsonPieces<Row>(
  open: string,
  rows: Iterable<Row>,
  toJson: (row: Row) => string,
  close: string,
): Generator<string> {
  let before = open
  for (const row of rows) {
    yield before + toJson(row)
    before = ','
  }
  yield before === open ? open + close : close
}

/** @param texts compact JSON in pieces */
export async function piecesResponse(
  call: EndpointCall,
  texts: Iterable<string>,
  headers: Record<string, string> = {},
): Promise<HttpResponse<never>> {
  const response = { status: 200, headers: { ...jsonType, ...headers } }
  const pieces = joined(texts, sliceOf(call.services), call.pretty ? new Indenting() : undefined)
  let first = ''
  while (first.length < wholeMax) {
    const { done, value } = await pieces.next()
    if (done === true) return { ...response, body: first }
    first += value
  }
  return { ...response, body: '', stream: ReadableStream.from(bytesOf(first, pieces)) as ReadableStream<Uint8Array> }
}

async function* joined(
  texts: Iterable<string>,
  slices: TimeSlice,
  lines: Indenting | undefined,
): AsyncGenerator<string, undefined> {
  const laidOut = (piece: string) => (lines === undefined ? piece : lines.add(piece))
  let piece = ''
  for (const text of texts) {
    piece += text
    if (piece.length < pieceMax && !slices.isOver) continue
    yield laidOut(piece)
    piece = ''
    await slices.yield()
  }
  yield laidOut(piece) + (lines === undefined ? '' : '\n')
}

async function* bytesOf(first: string, rest: AsyncIterable<string>): AsyncGenerator<Uint8Array> {
  yield Buffer.from(first)
  for await (const piece of rest) yield Buffer.from(piece)
}
