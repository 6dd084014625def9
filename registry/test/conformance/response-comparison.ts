/**
 * Compares a response with the recorded one: status, headers and body, character by character, except for what differs between any
 * two agents. Ids and indexes are mapped: the first occurrence on each side decides which belong together.
 */

import type { ReceivedResponse } from './http-client.ts'
import { formerText, shortenedText } from './later/later-answers.ts'
import type { RecordedRequest, RecordedResponse, Recording } from './recordings.ts'

const uuid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g
const modified = /"ModifyIndex": ?(\d+)/g

/** Headers about the transfer and its time. */
const traveling = new Set(['Date', 'Content-Length', 'Connection', 'Keep-Alive', 'Transfer-Encoding', 'Age'])
/** Headers that have to be present with any value; X-Cache depends on earlier requests. */
const ownValue = new Set(['X-Consul-Index', 'X-Consul-Contenthash', 'X-Cache', 'Last-Modified'])

/** Patterns of values that depend on the time, the machine or the cluster's history, and their replacements. */
const own: readonly [pattern: RegExp, instead: string][] = [
  [/127\.\d+\.\d+\.\d+/g, '<loopback>'],
  [/"(CreateIndex|ModifyIndex|LastIndex|LastTerm|LTime)":( ?)\d+/g, '"$1":$2#'],
  [/current modify index \d+/g, 'current modify index #'],
  [/"(ContentHash|LastContact|StableSince|DataDir)":"[^"]*"/g, '"$1":"#"'],
  [/"Vec":\[[^\]]*\],"Error":[^,]*,"Adjustment":[^,]*,"Height":[^}]*/g, '"Vec":#'],
  // An alias names any of the checks that fail.
  [/Aliased check \\"[^"]*\\" failing/g, 'Aliased check # failing'],
  // Checks of addresses where no server listens: the time of their first run is random.
  [
    /("CheckID":"(?:g-mytcp|service:g-redis2:1|service:g-sa)","Name":"[^"]*"),"Status":"\w+","Notes":"","Output":"(?:[^"\\]|\\.)*"/g,
    '$1,#',
  ],
  // These had not run yet in Consul; here they may have, and stay critical.
  [/("CheckID":"g-(?:http|grpc|docker)","Name":"[^"]*","Status":"\w+","Notes":""),"Output":"(?:[^"\\]|\\.)*"/g, '$1,#'],
  [/"(CreateTime|ExpirationTime|Hash)":"[^"]*"/g, '"$1":"#"'],
  [/reset index: \d+/g, 'reset index: #'],
  [/"Output":"TTL expired"/g, '"Output":""'],
  [/("Name":"(?:g-redis|g-sa)",.*?)"ChecksPassing":\d+,"ChecksWarning":0,"ChecksCritical":\d+/g, '$1#'],
]

/** Endpoints whose lists are ordered by id, or not at all: rows, tags and checks of a service. */
const unordered =
  /^\/v1\/(acl\/(tokens|policies)|session\/(list|node\/)|query$|catalog\/services|coordinate\/datacenters|agent\/members|agent\/health\/service\/)/

/** Facts about the machine and its load, of which only fields and types are compared. */
const facts: readonly [path: RegExp, field: string | undefined][] = [
  [/^\/v1\/agent\/(host|metrics)$/, undefined],
  [/^\/v1\/agent\/self$/, 'Stats'],
]

export class ResponseComparison {
  readonly #ours = new Map<string, string>()
  readonly #theirs = new Map<string, string>()
  /** Our indexes, by the recorded ones. */
  readonly #indexes = new Map<string, string>()

  /** A recorded request with the ids and indexes of our agent. */
  translated(recorded: RecordedRequest): RecordedRequest {
    const named = (text: string) => text.replace(uuid, (id) => this.#ours.get(id) ?? id)
    const path = named(recorded.path).replace(/cas=(\d+)/, (_, index) => `cas=${this.#indexes.get(index) ?? index}`)
    const { body, headers = {} } = recorded
    const sent = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, named(value)]))
    return { ...recorded, path, headers: sent, ...(typeof body === 'string' && { body: named(body) }) }
  }

  /** The first difference, in one line; undefined: there is none. */
  difference({ request, response }: Recording, answer: ReceivedResponse): string | undefined {
    if ('error' in response) return `expected no answer at all, received ${answer.status} ${excerpt(answer.text)}`
    if (answer.status !== response.status) {
      return `expected status ${response.status}, received ${answer.status} ${excerpt(answer.text)}`
    }
    const former = formerText(request.path, response.text === undefined ? compact(answer.text) : answer.text)
    // The answer may be that of a real 1.8.7.
    const text = shortenedText(request.path, former)
    // A text where 1.8.7 has none comes with its type.
    const { 'Content-Type': _, ...untyped } = answer.headers
    const headers = text === '' && answer.text !== '' ? untyped : answer.headers
    return headersDiffer(response.headers, headers) ?? this.#bodiesDiffer(request, response, text)
  }

  #bodiesDiffer({ path }: RecordedRequest, response: RecordedResponse, received: string): string | undefined {
    if (response.bytes !== undefined) return undefined
    if (response.partial) return response.text ? textsDiffer(logForm(response.text), logForm(received)) : undefined
    const recorded = shortenedText(path, response.text ?? JSON.stringify(response.json))
    const fact = recorded.startsWith('{') && facts.find(([of]) => of.test(path))
    if (fact) return this.#factsDiffer(fact[1], recorded, received)
    const named = [
      recorded.replace(uuid, (id) => (this.#ours.has(id) ? id : '<id>')),
      received.replace(uuid, (id) => this.#theirs.get(id) ?? '<id>'),
    ] as const
    const difference = textsDiffer(plain(path, named[0]), plain(path, named[1]))
    if (difference === undefined) this.#learn(recorded, received)
    return difference
  }

  #factsDiffer(field: string | undefined, recorded: string, received: string): string | undefined {
    const [theirs, ours] = [JSON.parse(recorded), JSON.parse(received)]
    if (field === undefined) return formsDiffer('', theirs, ours)
    const form = formsDiffer(field, theirs[field], ours[field])
    const rest = [JSON.stringify({ ...theirs, [field]: 0 }), JSON.stringify({ ...ours, [field]: 0 })] as const
    return this.#bodiesDiffer({ method: '', path: '' }, { status: 200, headers: {}, text: rest[0] }, rest[1]) ?? form
  }

  /** The texts are equal, so new ids and indexes are at the same places in both. */
  #learn(recorded: string, received: string): void {
    const ids = [recorded.match(uuid) ?? [], received.match(uuid) ?? []] as const
    // An id that both have, such as one that a request chose, is the same; lists may have it at other places.
    const theirOwn = new Set(ids[1])
    for (const id of ids[0].filter((each) => theirOwn.has(each))) {
      this.#ours.set(id, id)
      this.#theirs.set(id, id)
    }
    for (const [at, theirs] of ids[0].entries()) {
      const ours = ids[1][at]!
      if (this.#ours.has(theirs) || this.#theirs.has(ours)) continue
      this.#ours.set(theirs, ours)
      this.#theirs.set(ours, theirs)
    }
    const indexes = [...received.matchAll(modified)]
    for (const [at, [, theirs]] of [...recorded.matchAll(modified)].entries()) {
      this.#indexes.set(theirs!, indexes[at]![1]!)
    }
  }
}

function plain(path: string, text: string): string {
  const ordered = unordered.test(path) && /^[[{]/.test(text) ? JSON.stringify(sorted(JSON.parse(text))) : text
  return own.reduce((done, [pattern, instead]) => done.replace(pattern, instead), ordered)
}

/** The value with all lists sorted by their JSON. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) {
    const rows = value.map((row) => [JSON.stringify(sorted(row)), sorted(row)] as const)
    return rows.sort(([one], [other]) => (one < other ? -1 : 1)).map(([, row]) => row)
  }
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, sorted(each)]))
}

/** The first line of a log, if it has the right form: which lines come is random. */
function logForm(text: string): string {
  const [line = ''] = text.split('\n')
  return line.replace(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z \[(DEBUG|INFO|WARN|ERROR)\] {1,2}[\w.]+: .*/, '<line>')
}

/** About the transfer, or about access control, which Consul 1.8 does not tell of. */
const isOwn = (name: string) =>
  traveling.has(name) || /^X-Rollcall-|^X-Consul-(Results-Filtered|Default-Acl-Policy)/.test(name)

function headersDiffer(
  recorded: RecordedResponse['headers'],
  received: ReceivedResponse['headers'],
): string | undefined {
  const names = new Set([...Object.keys(recorded), ...Object.keys(received)].filter((name) => !isOwn(name)))
  for (const name of names) {
    const [theirs, ours] = [recorded[name], received[name]]
    if (ownValue.has(name) && theirs !== undefined && ours !== undefined) continue
    if (String(theirs) !== String(ours)) return `expected ${name}: ${theirs ?? '(none)'}, received ${ours ?? '(none)'}`
  }
  return undefined
}

/** Compares the names, order and types of fields; of lists only the first row. */
function formsDiffer(where: string, theirs: unknown, ours: unknown): string | undefined {
  const kinds = [kindOf(theirs), kindOf(ours)] as const
  if (kinds[0] !== kinds[1]) return `expected ${where} to be ${kinds[0]}, received ${kinds[1]}`
  if (typeof theirs !== 'object' || theirs === null) return undefined
  const names = [Object.keys(theirs), Object.keys(ours as object)] as const
  // Nothing to compare with: an empty list, or labels.
  if (names[0].length === 0 || names[1].length === 0) return undefined
  if (!Array.isArray(theirs) && names[0].join() !== names[1].join()) {
    return `expected ${where} to have ${names[0]}, received ${names[1]}`
  }
  for (const name of Array.isArray(theirs) ? ['0'] : names[0]) {
    const values = [theirs[name as keyof typeof theirs], ours![name as keyof typeof ours]] as const
    const difference = formsDiffer(`${where}/${name}`, ...values)
    if (difference !== undefined) return difference
  }
  return undefined
}

const kindOf = (value: unknown) => (Array.isArray(value) ? 'a list' : value === null ? 'null' : typeof value)

function compact(text: string): string {
  try {
    return JSON.stringify(JSON.parse(text))
  } catch {
    return text
  }
}

function textsDiffer(theirs: string, ours: string): string | undefined {
  if (theirs === ours) return undefined
  let at = 0
  while (theirs[at] === ours[at]) at++
  const from = Math.max(0, at - 60)
  return `expected ${excerpt(theirs.slice(from))}, received ${excerpt(ours.slice(from))}`
}

const excerpt = (text: string) => JSON.stringify(text.length > 200 ? `${text.slice(0, 200)}…` : text)
