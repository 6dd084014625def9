/**
 * One load generator for Rollcall (HTTP/1.1) and etcd (gRPC): 64 concurrent writes of 100 bytes to 1,000 keys. It writes the bytes of
 * both protocols to plain sockets, because Node's clients would take more CPU time than the servers. Each write has a new value. wrk
 * has no HTTP/2, and h2load repeats one body, which Rollcall would log but, unlike etcd, not store again.
 */
import { once } from 'node:events'
import { globalAgent } from 'node:http'
import { connect } from 'node:net'
import { askEtcd } from './clusters.ts'
import { send } from './load.ts'

const concurrency = 64
const keys = 1000
const valueBytes = 100
let sequence = 0

/** The client's side of one connection. Strings hold bytes (latin1). */
interface Protocol {
  preface: string
  request(key: string, value: string): string
  /** Parses the complete messages at the start of `input`, and throws if a write failed. */
  parse(input: string): { length: number; acknowledged: number; reply: string }
}

/** @returns writes per second */
export function rollcallWriteRate(host: string, seconds: number): Promise<number> {
  const index = async () => {
    const { text } = await send(globalAgent, host, 'GET', '/v1/kv/bench/?recurse&consistent')
    const pairs: { ModifyIndex: number }[] = JSON.parse(text || '[]')
    return Math.max(0, ...pairs.map(({ ModifyIndex }) => ModifyIndex))
  }
  return writeRate({ host, port: 8500, connections: concurrency, seconds }, http, index)
}

/** @param connections a divisor of 64. @returns writes per second */
export function etcdWriteRate(host: string, seconds: number, connections: number): Promise<number> {
  const revision = async () => Number((await askEtcd(host, 'kv/range', { key: btoa('bench/0') })).header.revision)
  return writeRate({ host, port: 2379, connections, seconds }, grpc, revision)
}

/** @param version returns a counter of the server that each write increases */
async function writeRate(
  { host, port, connections, seconds }: { host: string; port: number; connections: number; seconds: number },
  newProtocol: (authority: string) => Protocol,
  version: () => Promise<number>,
): Promise<number> {
  const before = await version()
  const start = performance.now()
  let total = 0
  const runConnection = async () => {
    const protocol = newProtocol(`${host}:${port}`)
    const socket = connect({ host, port, noDelay: true }).setEncoding('latin1')
    let input = ''
    let pending = 0
    const fill = (first: string) => {
      let output = first
      const isRunning = performance.now() - start < seconds * 1000
      for (; isRunning && pending < concurrency / connections; pending++, sequence++) {
        output += protocol.request(`bench/${sequence % keys}`, String(sequence).padStart(valueBytes, '0'))
      }
      if (pending === 0) socket.destroy()
      else if (output !== '') socket.write(output, 'latin1')
    }
    socket.setTimeout(30_000, () => socket.destroy(new Error(`no response from ${host}:${port} within 30 s`)))
    socket.on('data', (bytes: string) => {
      input += bytes
      const { length, acknowledged, reply } = protocol.parse(input)
      input = input.slice(length)
      pending -= acknowledged
      total += acknowledged
      fill(reply)
    })
    fill(protocol.preface)
    await once(socket, 'close')
    if (pending > 0) throw new Error(`${host}:${port} closed a connection with ${pending} pending writes`)
  }
  await Promise.all(Array.from({ length: connections }, runConnection))
  const rate = (total / (performance.now() - start)) * 1000
  const stored = (await version()) - before
  if (stored < total) throw new Error(`${host}:${port} acknowledged ${total} writes, but its index grew by ${stored}`)
  return rate
}

function http(authority: string): Protocol {
  return {
    preface: '',
    request: (key, value) =>
      `PUT /v1/kv/${key} HTTP/1.1\r\nHost: ${authority}\r\nContent-Length: ${value.length}\r\n\r\n${value}`,
    parse(input) {
      if (input.length >= 12 && !input.startsWith('HTTP/1.1 200')) throw new Error(`${authority} responded: ${input}`)
      const isComplete = input.endsWith('\r\n\r\ntrue')
      return { length: isComplete ? input.length : 0, acknowledged: isComplete ? 1 : 0, reply: '' }
    },
  }
}

/** Frame types and flags of HTTP/2 (RFC 9113, section 6). */
const types = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 }
const flags = { endStream: 1, ack: 1, endHeaders: 4 }

const byte = String.fromCharCode
const uint32 = (value: number) => byte(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255)
/** A text of less than 127 bytes after its length, as in both HPACK and Protocol Buffers. */
const sized = (text: string) => byte(text.length) + text
const frame = (type: number, flag: number, stream: number, payload: string) =>
  uint32((payload.length << 8) | type) + byte(flag) + uint32(stream) + payload

/** Ignores the server's flow control window, which 64 requests cannot fill. */
function grpc(authority: string): Protocol {
  const fields = Object.entries({
    ':path': '/etcdserverpb.KV/Put',
    ':authority': authority,
    'content-type': 'application/grpc',
    te: 'trailers',
  })
  // HPACK (RFC 7541): the first request adds the fields to the dynamic table, and later requests send their indexes.
  const postOverHttp = '\x83\x86'
  const literal = postOverHttp + fields.map(([name, value]) => `\x40${sized(name)}${sized(value)}`).join('')
  const indexed = `${postOverHttp}\xc1\xc0\xbf\xbe`
  let stream = -1
  /** Streams that have received a message. A failed call ends without a message. */
  const answered = new Set<string>()
  return {
    preface: `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${frame(types.settings, 0, 0, '')}${frame(types.windowUpdate, 0, 0, uint32(2 ** 30))}`,
    request(key, value) {
      stream += 2
      const putRequest = `\x0a${sized(key)}\x12${sized(value)}`
      const headers = frame(types.headers, flags.endHeaders, stream, stream === 1 ? literal : indexed)
      return headers + frame(types.data, flags.endStream, stream, `\0${uint32(putRequest.length)}${putRequest}`)
    },
    parse(input) {
      const result = { length: 0, acknowledged: 0, reply: '' }
      for (let at = 0; at + 9 <= input.length; at = result.length) {
        const end = at + 9 + ((input.charCodeAt(at) << 16) | (input.charCodeAt(at + 1) << 8) | input.charCodeAt(at + 2))
        if (end > input.length) break
        const [type, flag, id] = [input.charCodeAt(at + 3), input.charCodeAt(at + 4), input.slice(at + 5, at + 9)]
        const isLast = type === types.headers && (flag & flags.endStream) !== 0
        if (type === types.data) answered.add(id)
        else if (isLast && answered.delete(id)) result.acknowledged++
        else if (isLast || type === types.reset || type === types.goAway) {
          throw new Error(`a write to etcd at ${authority} failed (HTTP/2 frame type ${type}); run the benchmark again`)
        } else if ((type === types.settings || type === types.ping) && (flag & flags.ack) === 0) {
          result.reply += frame(type, flags.ack, 0, type === types.ping ? input.slice(at + 9, end) : '')
        }
        result.length = end
      }
      return result
    },
  }
}
