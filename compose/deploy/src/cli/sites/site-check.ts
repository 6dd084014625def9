/** Checks the new sites of an `up` from the user's machine, all at once. The check only prints: no failure and no Ctrl-C leaves this file. */
import { isIP, isIPv4, isIPv6 } from 'node:net'
import { oneLine } from 'registry/one-line'
import { typedTruth } from 'registry/typed-values'
import { during } from 'rollcall-core/engine/activities'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import type { Located } from '../../engine/inventory.ts'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'
import type { Resources } from '../../resources/resources.ts'
import { untilInterrupted } from '../interruption.ts'
import { addressesOf, type EntryPoint } from './entry-addresses.ts'
import { retry } from './retry.ts'
import { findEntryPoint } from './running-entry.ts'
import { judgeSite, type Observation, type Site, type Verdict } from './site-verdict.ts'
import { type ClosedPort, tryPort, type Visit, visit } from './visit.ts'

/** For each IP version. A proxy may have many addresses. */
const recordsMax = 3

type Context = Pick<Resources, 'registry' | 'hosts' | 'clock' | 'log' | 'visitorNetwork'>

/** @param containers the containers outside the project */
export async function checkSites(
  context: Context,
  sites: readonly Site[],
  containers: readonly Located<ContainerSummary>[],
): Promise<void> {
  const { visitorNetwork: network, log } = context
  if (sites.length === 0 || network === undefined || !isWanted(log)) return
  const names = listOf(sites.map(({ url }) => url.hostname))
  const reports = await during(`Checking ${names}`, () =>
    untilInterrupted((signal) => reportSites(context, network, sites, containers, signal)),
  ).catch((error) => [`Could not check ${names}: ${oneLine(messageOf(error))}`])
  log(`\n${reports?.join('\n') ?? `Skipped the check of ${names}. The project is deployed.`}`)
}

function isWanted(log: Context['log']): boolean {
  const { value, mistake } = typedTruth(process.env.ROLLCALL_SITE_CHECK || '1')
  if (mistake) log(`Warning: ROLLCALL_SITE_CHECK ${mistake}`)
  return value !== false
}

async function reportSites(
  context: Context,
  network: VisitorNetwork,
  sites: readonly Site[],
  containers: readonly Located<ContainerSummary>[],
  signal: AbortSignal,
): Promise<string[]> {
  const { clock } = context
  const start = clock.now()
  const entry = await findEntryPoint(context, network, containers)
  if (entry === undefined)
    return [
      `No host runs Rollcall's Traefik. Unless your own proxy serves ${listOf(sites.map(({ url }) => url.hostname))}, run "docker rollcall init --https EMAIL" with your hosts.`,
    ]
  return Promise.all(
    sites.map(async (labelled) => {
      const site = { ...labelled, url: new URL(labelled.url) }
      if (!entry.hasHttps) site.url.protocol = 'http:'
      const observe = observer(network, entry, site)
      const verdict = await retry(clock, start, async () => judgeSite(await observe()), signal)
      return describeVerdict(site, verdict)
    }),
  )
}

/** The attempts share one lookup and one test of each address's port 80. */
function observer(network: VisitorNetwork, entry: EntryPoint, site: Site): () => Promise<Observation> {
  const { url } = site
  const entryAddresses = addressesOf(entry)
  const records = isIP(url.hostname) ? Promise.resolve([url.hostname]) : network.resolve(url.hostname)
  const addresses = records.then(
    (all) => union(all.filter(isIPv4).slice(0, recordsMax), all.filter(isIPv6).slice(0, recordsMax)),
    () => 'unknown' as const,
  )
  const ports = new Map<string, Promise<ClosedPort | undefined>>()
  const start = (address: string): Promise<Visit> => {
    if (!ports.has(address)) ports.set(address, tryPort(network, address, 80))
    return visit(network, url, address)
  }
  return async () => {
    const visits = new Map(entryAddresses.map((address) => [address, start(address)]))
    const found = await addresses
    return {
      site,
      entry,
      named:
        found === 'unknown' ? found : await Promise.all(found.map((address) => visits.get(address) ?? start(address))),
      direct: await Promise.all(visits.values()),
      closedPorts: (await Promise.all(ports.values())).filter((port) => port !== undefined),
      hasHttpProxy: network.hasHttpProxy,
    }
  }
}

function describeVerdict({ url }: Site, { faults, remarks }: Verdict): string {
  const address = url.href.replace(/\/$/, '')
  if (faults.length === 0) return [`${address} works.`, ...remarks].join(' ')
  return [`${address} does not work from this machine yet:`, ...faults.map((fault) => `  - ${fault}`)].join('\n')
}
