/**
 * Sends requests to the demo application, to show the loss or the return of host1:
 *
 *   node scripts/demo/visitor.ts DNS_SERVER COMMAND...    runs the command that cuts the power, and prints a row for each second
 *   node scripts/demo/visitor.ts DNS_SERVER               waits until host1 answers again
 *
 * Each request looks the application up in DNS, and is not retried. Exits with status 1 unless the expected hosts answer in the end.
 */
import { execFile } from 'node:child_process'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'

const requestsPerSecond = 10
const requestTimeout = 2000
const maxSeconds = 90
/** The application counts as working after this many consecutive seconds without a failed request. */
const stableSeconds = 2
const failed = 'failed'

const [dnsServer = '', program, ...args] = process.argv.slice(2)
const resolver = new Resolver({ timeout: requestTimeout, tries: 1 })
resolver.setServers([dnsServer])

/** For each request, the host that answered, or `failed`. Requests leave at a fixed rate, also while earlier requests wait. */
const requests: Promise<string>[] = []
setInterval(() => requests.push(visit(requests.length).catch(() => failed)), 1000 / requestsPerSecond)
const outcomes: string[] = []

if (program !== undefined) {
  console.log('SECOND   HOST1   HOST2   FAILED')
  await untilServedBy(['host1', 'host2'], printRow)
  const start = outcomes.length
  console.log("Cutting host1's power")
  await promisify(execFile)(program, args).catch((error: Error) => fail(error.message))
  await untilServedBy(['host2'], printRow)
  console.log(summary(outcomes.slice(start)))
} else {
  await untilServedBy(['host1', 'host2'], () => {})
  console.log('host1 is back. host1 and host2 both answer requests.')
}
process.exit()

async function visit(number: number): Promise<string> {
  const records = await resolver.resolveSrv('distributed_app.service.consul')
  records.sort((one, other) => one.port - other.port || one.name.localeCompare(other.name))
  const { name, port } = records[number % records.length]!
  const [host] = await resolver.resolve4(name)
  const request = get({ host, port, agent: false, signal: AbortSignal.timeout(requestTimeout) })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  request.on('error', (error) => response.destroy(error))
  await text(response)
  return response.statusCode === 200 ? name.replace(/\..*/, '') : failed
}

async function untilServedBy(hosts: string[], onSecond: (second: string[]) => void): Promise<void> {
  const limit = requests.length + maxSeconds * requestsPerSecond
  for (let stable = 0; stable < stableSeconds; ) {
    const end = outcomes.length + requestsPerSecond
    if (end > limit) fail(`expected ${hosts.join(' and ')} to answer all requests within ${maxSeconds} seconds`)
    while (requests.length < end) await setTimeout(50)
    const second = await Promise.all(requests.slice(outcomes.length, end))
    outcomes.push(...second)
    onSecond(second)
    stable = [...new Set(second)].sort().join() === hosts.join() ? stable + 1 : 0
  }
}

function printRow(second: string[]): void {
  const counts = ['host1', 'host2', failed].map((outcome) => second.filter((each) => each === outcome).length)
  const cells = counts.map((count) => String(count).padEnd(8))
  console.log(`${String(outcomes.length / requestsPerSecond).padEnd(9)}${cells.join('')}`.trimEnd())
}

function summary(sinceCut: string[]): string {
  const failures = sinceCut.filter((outcome) => outcome === failed).length
  const seconds = (sinceCut.lastIndexOf(failed) - sinceCut.indexOf(failed) + 1) / requestsPerSecond
  const period = failures === 0 ? '' : `, within ${seconds.toFixed(1)} seconds`
  return `The application has recovered: host2 answers every request. ${failures} of ${sinceCut.length} requests failed${period}.`
}

function fail(reason: string): never {
  console.error(`scripts/demo.sh: ${reason}. To start a new demo, run scripts/demo.sh`)
  process.exit(1)
}
