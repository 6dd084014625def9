/**
 * An agent with 512 MB of memory keeps answering DNS queries during any request. A delay is the processor time that the agent's main
 * thread uses between a query and its reply, so the load of the machine has no effect. `FIGURES=1` prints the figures of each request.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { request } from 'node:http'
import { dnsQuestion } from '../api/dns-question.ts'
import { deepJson, endpointRows } from '../api/past-limits.ts'
import { Cluster, type Host, type Process, until } from './cluster.ts'
import { costlyRequests } from './costly-requests.ts'

/** A resolver repeats its query after one second. */
const delayMax = 1000
const token = 'ffffffff-aaaa-bbbb-cccc-000000000001'

describe('an agent with 512 MB of memory answers DNS queries', () => {
  let cluster: Cluster
  let host: Host
  let agent: Process
  const ofProcess = (file: string): string => readFileSync(`/proc/${agent.child.pid}/${file}`, 'utf8')
  const processorTime = (): number => Number.parseInt(ofProcess('schedstat'), 10) / 1e6

  beforeEach(async () => {
    cluster = new Cluster(1)
    host = cluster.host(1)
    const acl = `acl { enabled = true default_policy = "allow" tokens { initial_management = "${token}" } }`
    agent = host.start('-server', '-bootstrap-expect=1', '-dns-port=8600', '-ui', `-hcl=${acl}`)
    await cluster.settled()
    await until('the token', async () => (await statusOf('GET', '/v1/acl/token/self')) === 200)
    // V8 reserves 512 MiB of addresses for compiled code and uses few of them, but the limit counts them all.
    const codeRanges = [...ofProcess('maps').matchAll(/^(\w+)-(\w+) rwxp/gm)]
    const reserved = codeRanges.reduce((sum, [, from, to]) => sum + Number(`0x${to}`) - Number(`0x${from}`), 0)
    execFileSync('prlimit', [`--pid=${agent.child.pid}`, `--data=${512_000_000 + reserved}`])
  })
  afterEach(() => cluster.end())

  function statusOf(method: string, path: string, body = ''): Promise<number> {
    const origin = `http://${host.address}:8500`
    const headers = { 'X-Consul-Token': token, 'Content-Length': Buffer.byteLength(body), Origin: origin }
    return new Promise((resolve, reject) => {
      const sent = request({ host: host.address, port: 8500, method, path, headers, agent: false }, (response) => {
        sent.off('error', reject).on('error', () => {})
        response.resume().once('close', () => resolve(response.statusCode ?? 0))
      })
      sent.on('error', reject).end(body)
    })
  }

  /** Sends the request, and one DNS query after the other until the response has ended. */
  async function measured(method: string, path: string, body?: string): Promise<{ status: number; delay: number }> {
    const socket = createSocket('udp4')
    const title = `${method} ${path.slice(0, 60)}`
    const exited = agent.ended.then(() => assert.fail(`the agent exited during ${title}: ${agent.output.slice(-600)}`))
    const start = processorTime()
    let isRunning = true
    let delay = 0
    const response = statusOf(method, path, body).finally(() => {
      isRunning = false
    })
    const queries = async () => {
      do {
        const before = processorTime()
        socket.send(dnsQuestion('consul.service.consul', 1), 8600, host.address)
        await once(socket, 'message', { signal: AbortSignal.timeout(30_000) })
        delay = Math.max(delay, processorTime() - before)
      } while (isRunning)
    }
    const [status] = await Promise.race([Promise.all([response, queries()]), exited]).finally(() => socket.close())
    if (process.env.FIGURES) {
      const peak = Math.round(Number(/^VmHWM:\s+(\d+)/m.exec(ofProcess('status'))?.[1]) / 1024)
      const total = Math.round(processorTime() - start)
      console.log(`${status}, delay ${Math.round(delay)} ms, total ${total} ms, peak ${peak} MiB: ${title}`)
    }
    return { status, delay }
  }

  it('while it rejects requests past the limits at every endpoint', async () => {
    const [parameters, deep] = ['a&'.repeat(500_000), deepJson(250_000)]
    const wrong: string[] = []
    for (const { title, method, path, bodyMax } of endpointRows) {
      const results = [
        await measured(method, `${path}?${parameters}`),
        await measured(method, `${path}?${parameters}${parameters}`),
      ]
      if (`${results.map(({ status }) => status)}` !== '400,431') wrong.push(`${title}: ${JSON.stringify(results)}`)
      // `api/limits.test.ts` checks the statuses. `join` and `leave` ignore the body, and would act.
      if (method !== 'GET' && !/agent\/(join|leave)/.test(path))
        for (const body of [deep, ' '.repeat(bodyMax + 1)]) results.push(await measured(method, path, body))
      if (results.some(({ delay }) => delay >= delayMax)) wrong.push(`${title}: ${JSON.stringify(results)}`)
    }
    assert.deepEqual(wrong, [])
  })

  for (const [title, requests] of Object.entries(costlyRequests)) {
    it(`during costly requests: ${title}`, async () => {
      const wrong: string[] = []
      for (const [expected, method, path, body] of requests()) {
        const { status, delay } = await measured(method, path, typeof body === 'string' ? body : JSON.stringify(body))
        if (status !== expected || delay >= delayMax)
          wrong.push(`${method} ${path.slice(0, 60)}: ${status}, ${delay} ms`)
      }
      assert.deepEqual(wrong, [])
    })
  }
})
