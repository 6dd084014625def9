/**
 * Sends requests to the demo application, to show the loss or the return of host1:
 *
 *   node scripts/demo/visitor.ts DNS_SERVER COMMAND...              runs the command that cuts the power, and prints a row for each second
 *   node scripts/demo/visitor.ts --counter DNS_SERVER COMMAND...    also follows the visit counter, whose Redis must be on host1
 *   node scripts/demo/visitor.ts DNS_SERVER                         waits until host1 answers again
 *
 * Each visit looks the application up in DNS, and is not retried. Exits with status 1 unless the expected hosts answer in the end, and
 * the count has continued.
 */
import { execFile } from 'node:child_process'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { type CountedVisit, countVerdict } from './visit-count.ts'

interface Visit {
  /** The host that answered the request for the page, or `failed`. */
  outcome: string
  counted?: CountedVisit | undefined
}

const visitsPerSecond = 10
const requestTimeout = 2000
const maxSeconds = 90
/** The application counts as working after this many consecutive seconds without a failed request. */
const stableSeconds = 2
/** How much longer the counter runs before the power cut: several times the `mirror-interval` of compose/demo/counter.yml. */
const countingSeconds = 8
const failed = 'failed'

const hasCounter = process.argv[2] === '--counter'
const [dnsServer = '', program, ...args] = process.argv.slice(hasCounter ? 3 : 2)
const resolver = new Resolver({ timeout: requestTimeout, tries: 1 })
resolver.setServers([dnsServer])
/** The names of the hosts that can run Redis, by address. */
const hostNames = new Map<string, string>()
for (const host of hasCounter ? ['host1', 'host2'] : []) {
  const addresses = await resolver.resolve4(`${host}.node.consul`).catch((error: Error) => fail(error.message))
  for (const address of addresses) hostNames.set(address, host)
}

/** Visits begin at a fixed rate, also while earlier visits wait. */
const startedVisits: Promise<Visit>[] = []
setInterval(
  () => startedVisits.push(visit(startedVisits.length).catch(() => ({ outcome: failed }))),
  1000 / visitsPerSecond,
)
const visits: Visit[] = []

if (program !== undefined) {
  console.log(`SECOND   HOST1   HOST2   FAILED${hasCounter ? '  COUNT' : ''}`)
  await untilServedBy(['host1', 'host2'], printRow)
  if (hasCounter) for (let second = 0; second < countingSeconds; second++) printRow(await nextSecond())
  const start = visits.length
  console.log("Cutting host1's power")
  await promisify(execFile)(program, args).catch((error: Error) => fail(error.message))
  await untilServedBy(['host2'], printRow)
  console.log(summary(visits.slice(start).map(({ outcome }) => outcome)))
  if (hasCounter) {
    const verdict = countVerdict(countedOf(visits), 'host1')
    if (!verdict.hasContinued) fail(verdict.text)
    console.log(verdict.text)
  }
} else {
  await untilServedBy(['host1', 'host2'], () => {})
  console.log('host1 is back. host1 and host2 both answer requests.')
}
process.exit()

async function visit(number: number): Promise<Visit> {
  const records = await resolver.resolveSrv('distributed_app.service.consul')
  records.sort((one, other) => one.port - other.port || one.name.localeCompare(other.name))
  const { name, port } = records[number % records.length]!
  const [address = ''] = await resolver.resolve4(name)
  const [page, counted] = await Promise.all([
    fetchPage(address, port, '/'),
    hasCounter ? fetchPage(address, port, '/hits').then(parseCount) : undefined,
  ])
  return { outcome: page === undefined ? failed : name.replace(/\..*/, ''), counted }
}

/** @returns undefined if the request has failed */
async function fetchPage(host: string, port: number, path: string): Promise<string | undefined> {
  try {
    const request = get({ host, port, path, agent: false, signal: AbortSignal.timeout(requestTimeout) })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    request.on('error', (error) => response.destroy(error))
    const page = await text(response)
    return response.statusCode === 200 ? page : undefined
  } catch {
    return undefined
  }
}

function parseCount(page = ''): CountedVisit | undefined {
  const [, count, address] = /^(\d+) hits?, counted in Redis at (.+):\d+\.$/m.exec(page) ?? []
  if (address === undefined) return undefined
  return { count: Number(count), host: hostNames.get(address) ?? address, time: performance.now() }
}

function countedOf(some: readonly Visit[]): CountedVisit[] {
  return some.flatMap(({ counted }) => counted ?? [])
}

async function nextSecond(): Promise<Visit[]> {
  const end = visits.length + visitsPerSecond
  while (startedVisits.length < end) await setTimeout(50)
  const second = await Promise.all(startedVisits.slice(visits.length, end))
  visits.push(...second)
  return second
}

async function untilServedBy(hosts: string[], onSecond: (second: Visit[]) => void): Promise<void> {
  const limit = startedVisits.length + maxSeconds * visitsPerSecond
  const expected = `${hosts.join(' and ')} to answer all requests${hasCounter ? ', and to count all visits,' : ''}`
  for (let stable = 0; stable < stableSeconds;) {
    if (visits.length + visitsPerSecond > limit) fail(`expected ${expected} within ${maxSeconds} seconds`)
    const second = await nextSecond()
    onSecond(second)
    const isServed = [...new Set(second.map(({ outcome }) => outcome))].sort().join() === hosts.join()
    const isCounted = !hasCounter || countedOf(second).length === second.length
    stable = isServed && isCounted ? stable + 1 : 0
  }
}

function printRow(second: Visit[]): void {
  const counts = ['host1', 'host2', failed].map((each) => second.filter(({ outcome }) => outcome === each).length)
  const cells = counts.map((count) => String(count).padEnd(8))
  const counted = countedOf(second).at(-1)
  if (hasCounter) cells.push(counted ? `${counted.count} on ${counted.host}` : '-')
  console.log(`${String(visits.length / visitsPerSecond).padEnd(9)}${cells.join('')}`.trimEnd())
}

function summary(sinceCut: string[]): string {
  const failures = sinceCut.filter((outcome) => outcome === failed).length
  const seconds = (sinceCut.lastIndexOf(failed) - sinceCut.indexOf(failed) + 1) / visitsPerSecond
  const period = failures === 0 ? '' : `, within ${seconds.toFixed(1)} seconds`
  return `The application has recovered: host2 answers every request. ${failures} of ${sinceCut.length} requests failed${period}.`
}

function fail(reason: string): never {
  console.error(`scripts/demo.sh: ${reason}. To start a new demo, run scripts/demo.sh`)
  process.exit(1)
}
