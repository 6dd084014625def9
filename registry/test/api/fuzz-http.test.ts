/** `FUZZ=n` sets the number of connections; `SEED` selects other requests. */
import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { env, memoryUsage } from 'node:process'
import { gunzipSync } from 'node:zlib'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { Random } from '../../src/io/random.ts'
import { type FuzzedRequests, HttpFuzzer, replies } from './http-fuzzer.ts'
import { SingleNode } from './single-node.ts'

const connections = Number(env.FUZZ ?? 600)
const atOnce = 20
/** A new node after this many connections, so that stored data does not slow down the rest. */
const eachNode = 20_000

/** Errors that Consul 1.8 also answers with 500. */
const refusals: readonly RegExp[] = [
  /^(Failed to create boolean expression evaluator: )?(\d+:\d+ \(\d+\): |Selector |rule )/,
  /^Failed to create boolean expression evaluator: /,
  /^No path to datacenter$/,
  /^(CheckID|ServiceID) missing$/,
  /^CheckID ".*" does not have associated TTL(\. Unknown check ID .*)?$/s,
  /^Unknown service ID '.*' for check ID '.*'$/s,
  /^ServiceID ".*" does not exist$/s,
  /^agent: No node found with name '.*'$/s,
  /^Missing service(ID| Name)$/,
  /index error: (UUID must be 36 characters|.*uuid)/,
  /^strconv\.ParseUint: /,
  /^(address|id) ".*" was not found in the Raft configuration$/s,
  /^leadership was not transferred$/,
  /^\d+ errors? occurred:\n\t\* /,
  /^Cannot provide tag filter without service filter$/,
  /^Connect must be enabled in order to use this endpoint$/,
  /^Network segments are not supported in this version of Consul$/,
  /^Invalid (prepared query|Query Template|NearestN|Behavior setting|Session TTL|DNS TTL)/,
  /^(Must provide |Must be bound |Bad |[Mm]issing |Session |Check |failed |Prepared )/,
  /^Scripts are disabled on this agent from remote calls/,
  /^(error in regexp|error parsing regexp|invalid )/i,
  /^incompatible coordinate$/,
  /^(required query parameter '|'by' parameter |Cannot (modify|delete) non-existent intention|Meta must not |Sources\[\d+\])/,
  /^\d errors? occurred:\n\t\* (SourceName|DestinationName|Action)/,
  /^ID must be empty when creating a new prepared query$/,
]

/** The refusals of endpoints whose parts a single node lacks. */
async function ownRefusals(): Promise<string[]> {
  const node = new SingleNode()
  const answers = [
    await node.request('PUT', '/v1/rollcall/notify/test'),
    await node.request('PUT', '/v1/rollcall/security/join-token'),
    await node.request('GET', '/v1/rollcall/resolution?service=web'),
  ]
  assert.deepEqual([answers.map(({ status }) => status), node.logged], [[500, 500, 500], []])
  return answers.map(({ text }) => text)
}

describe('HTTP over sockets', () => {
  it('whatever is sent, answers are whole, none is an accident, and nothing hangs', async () => {
    const random = new Random(Number(env.SEED ?? 1))
    const own = await ownRefusals()
    const statuses = new Map<number, number>()
    const accidents = new Map<string, string>()
    let requests = 0
    for (let done = 0; done < connections;) {
      const node = new SingleNode()
      const listening = await serve(node.dispatcher, { host: '127.0.0.1', port: 0 })
      const soup = new HttpFuzzer(random, node)
      try {
        for (const until = Math.min(connections, done + eachNode); done < until; done += atOnce) {
          await Promise.all(
            Array.from({ length: atOnce }, async () => {
              const sent = soup.next()
              requests += sent.heads.length
              const answers = await answersTo(listening, sent, random.chance(0.3))
              for (const { status, headers, body } of answers) {
                statuses.set(status, (statuses.get(status) ?? 0) + 1)
                if (headers['content-encoding'] === 'gzip') assert.ok(gunzipSync(body).length >= 1400)
                const text = body.toString()
                if (status === 500 && !own.includes(text) && !refusals.some((refusal) => refusal.test(text)))
                  accidents.set(text.slice(0, 100), sent.bytes.toString('latin1').slice(0, 400))
              }
            }),
          )
          assert.deepEqual(
            node.logged.filter(({ level }) => level === 'error'),
            [],
          )
        }
        assert.equal(node.parked, 0)
      } finally {
        await listening.close()
      }
      if (connections > 100_000)
        console.log(`      ${done} connections, ${Math.round(memoryUsage.rss() / 2 ** 20)} MiB`)
    }
    if (env.FUZZ !== undefined) console.log(`      ${requests} requests:`, Object.fromEntries([...statuses].sort()))
    assert.deepEqual([...accidents], [])
    // The requests must get past the parser.
    for (const status of [200, 400, 404, 405, 500]) assert.ok(statuses.has(status), `no ${status}`)
  })
})

/** All answers, once the connection has ended. @throws Error when it does not end, or the answers are incomplete */
function answersTo(
  { host, port }: HttpListener,
  sent: FuzzedRequests,
  endsEarly: boolean,
): Promise<ReturnType<typeof replies>> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, allowHalfOpen: true })
    const chunks: Buffer[] = []
    let failed = false
    const hung = setTimeout(() => {
      reject(new Error(`no end to ${JSON.stringify(sent.bytes.toString('latin1').slice(0, 2000))}`))
      socket.destroy()
    }, 15_000)
    socket.on('data', (chunk: Buffer) => chunks.push(chunk))
    socket.on('error', () => {
      failed = true
    })
    socket.on('end', () => socket.end())
    socket.on('close', () => {
      clearTimeout(hung)
      try {
        const found = replies(Buffer.concat(chunks), sent.heads)
        // A client that goes on sending after an error may lose the answer.
        if (sent.sound && !failed) assert.ok(found.length > 0, 'no answer')
        assert.ok(!sent.sound || found.length <= sent.heads.length, 'more answers than requests')
        resolve(found)
      } catch (error) {
        if (failed) resolve([])
        else reject(new Error(`${error} to ${JSON.stringify(sent.bytes.toString('latin1').slice(0, 2000))}`))
      }
    })
    socket.write(sent.bytes)
    // The server would wait for the rest of a truncated request.
    if (endsEarly || !sent.sound) socket.end()
  })
}
