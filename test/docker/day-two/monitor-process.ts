/**
 * Watches the hosts from the switch, which no power cut affects: visits the web site five times a second, polls the status at every agent,
 * and receives notifications. Prints each observation as a line of JSON. Its arguments are the webhook's port and an ACL token.
 */
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import type { ClusterProblemShape, ClusterStatusShape } from '../../../registry/src/api/shapes.ts'
import { addresses, type HostName, names } from '../hosts.ts'

/** `at` is the start of a visit or a poll, and `end` the arrival of its response. */
export type Observation =
  | { kind: 'visit'; at: number; outcome: string }
  | { kind: 'status'; at: number; end: number; host: HostName; problems: ClusterProblemShape[] }
  | ({ kind: 'notification'; at: number } & Notification)

interface Notification {
  ID: string
  Agent: string
  Problems: (Pick<ClusterProblemShape, 'ID' | 'Title' | 'Detail'> & { State: 'new' | 'over' })[]
}

const [port, token = ''] = process.argv.slice(2)
const print = (observation: Observation): void => console.log(JSON.stringify(observation))

async function visit(): Promise<void> {
  const at = Date.now()
  const options = { signal: AbortSignal.timeout(10_000), headers: { connection: 'close' } }
  const outcome = await fetch(`http://${addresses.host1}/`, options).then(({ status }) => `${status}`, String)
  print({ kind: 'visit', at, outcome })
}

async function poll(host: HostName): Promise<never> {
  for (; ; await setTimeout(500)) {
    const at = Date.now()
    const options = { signal: AbortSignal.timeout(3000), headers: { 'X-Consul-Token': token } }
    const status = await fetch(`http://${addresses[host]}:8500/v1/rollcall/status`, options)
      .then((reply) => reply.json() as Promise<ClusterStatusShape>)
      .catch(() => undefined)
    // Without a response, `registry status` exits with status 1.
    if (status?.Problems) print({ kind: 'status', at, end: Date.now(), host, problems: status.Problems })
  }
}

createServer(async (request, response) => {
  const notification = (await json(request)) as Notification
  print({ kind: 'notification', at: Date.now(), ...notification })
  response.end()
}).listen(Number(port))
setInterval(visit, 200)
for (const host of names) void poll(host)
