/**
 * Asks agents of ours what real Consul 1.8.7 was asked, over HTTP or DNS, and compares the answers:
 *
 *   npm run conformance -- http [--profile NAME]… [--http ADDRESS | --consul BINARY] [--write]
 *   npm run conformance -- dns [--profile NAME]… [--consul BINARY] [--write]
 *
 * Without more the agents are started here, one configuration after the other, on loopback addresses of their own.
 * `--http` asks one that runs, for the profile it is configured for (`default` unless named): a fresh one, with the ports
 * and keys that `registry/test/conformance/agents.ts` has for it. `--consul` starts a real Consul instead
 * (`--consul $(scripts/peer-consul.sh)`). Both must answer everything as recorded. An intended
 * difference of ours is printed as `differs: ID reason`. `--write` takes out what no longer differs, and makes
 * the tables of docs/compatibility/ anew. The last line is
 *
 *   N passed, N failed
 *
 * and the exit code is 1 when something failed, 2 when the arguments make no sense.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { Agents } from '../../registry/test/conformance/agents.ts'
import { type DnsProfile, dnsProfiles } from '../../registry/test/conformance/dns-recordings.ts'
import { dnsDifferences, dnsDifferencesFile, replayDns } from '../../registry/test/conformance/dns-replay.ts'
import { dnsTable } from '../../registry/test/conformance/dns-table.ts'
import { httpTables, pageWith } from '../../registry/test/conformance/http-tables.ts'
import { type Profile, profiles } from '../../registry/test/conformance/recordings.ts'
import { differences, differencesFile, type Result, replay } from '../../registry/test/conformance/replay.ts'

const kinds = {
  http: { profiles, differences, file: differencesFile, tables: httpTables, page: 'endpoints.md' },
  dns: {
    profiles: dnsProfiles,
    differences: dnsDifferences,
    file: dnsDifferencesFile,
    tables: dnsTable,
    page: 'dns.md',
  },
}

const usage = `usage: npm run conformance -- http [--profile ${profiles.join('|')}]… [--http ADDRESS | --consul BINARY] [--write]
       npm run conformance -- dns [--profile ${dnsProfiles.join('|')}]… [--consul BINARY] [--write]`

function read() {
  const options = {
    profile: { type: 'string', multiple: true },
    http: { type: 'string' },
    consul: { type: 'string' },
    write: { type: 'boolean', default: false },
  } as const
  const { values, positionals } = parseArgs({ options, allowPositionals: true })
  const kind = positionals.join(' ')
  if (kind !== 'http' && kind !== 'dns') throw new Error(`expected "http" or "dns", received "${kind}"`)
  if (kind === 'dns' && values.http !== undefined) throw new Error('--http is for http')
  const all: readonly string[] = kinds[kind].profiles
  const chosen = values.profile ?? (values.http === undefined ? all : ['default'])
  const unknown = chosen.find((name) => !all.includes(name))
  if (unknown !== undefined) throw new Error(`expected a profile of ${all.join(', ')}, received "${unknown}"`)
  if (values.http !== undefined && chosen.length > 1)
    throw new Error('an agent has one configuration: name one profile')
  return { ...values, kind, chosen } as const
}

function arguments_() {
  try {
    return read()
  } catch (error) {
    console.error(`${(error as Error).message}\n${usage}`)
    process.exit(2)
  }
}

const { kind, http, consul, write, chosen } = arguments_()
const { differences: known, file, tables, page: name } = kinds[kind]
const counts = { passed: 0, differ: 0, failed: 0 }

function tell({ id, asked, difference, reason, mended }: Result): void {
  if (difference === undefined) counts.passed++
  else if (mended && write) {
    counts.passed++
    const at = known.findIndex((each) => each.id === id.split(' ')[0])
    if (at >= 0) known.splice(at, 1)
    console.log(`the same now: ${id}`)
  } else if (reason !== undefined) {
    counts.differ++
    console.log(`differs: ${id} ${reason}`)
  } else {
    counts.failed++
    console.log(`failed: ${id} ${asked.method} ${asked.path}: ${difference}`)
  }
}

const isOurs = http === undefined && consul === undefined
for (const profile of chosen) {
  if (http !== undefined) {
    await replay(http.includes('://') ? http : `http://${http}`, profile as Profile, [], tell)
    continue
  }
  const agents = await Agents.start(profile as Profile | DnsProfile, consul)
  try {
    if (kind === 'dns') await replayDns(agents, profile as DnsProfile, isOurs ? known : [], tell)
    else await replay(agents.url, profile as Profile, isOurs ? known : [], tell)
  } finally {
    await agents.stop()
  }
}
if (write) {
  writeFileSync(file, `${JSON.stringify(known, null, 2)}\n`)
  const page = new URL(`../../docs/compatibility/${name}`, import.meta.url)
  writeFileSync(page, pageWith(readFileSync(page, 'utf8'), kind, tables()))
}
if (counts.differ > 0) console.log(`${counts.differ} differ on purpose`)
console.log(`${counts.passed} passed, ${counts.failed} failed`)
process.exitCode = counts.failed > 0 ? 1 : 0
