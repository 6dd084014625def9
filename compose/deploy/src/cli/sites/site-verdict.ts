/**
 * Judges the visits of a site, and words the result. Pure.
 *
 * A name need not lead to the entry point's own address, because a proxy, a load balancer or a router may be in between. The visits at
 * the entry point's own address tell the faults of the cluster from the faults of the DNS record.
 */
import { isIPv6 } from 'node:net'
import { listOf, union } from 'rollcall-core/model/lists'
import { isInternetAddress } from 'rollcall-installer/lib/addresses'
import { addressesOf, type EntryPoint, recordTarget } from './entry-addresses.ts'
import type { ClosedPort, Visit } from './visit.ts'

export interface Site {
  url: URL
  service: string
  /** Whether SERVICE_SITE_CHECK names the path, which must then exist. */
  hasChosenPath: boolean
}

export interface Observation {
  site: Site
  entry: EntryPoint
  /** The visits at the addresses of the DNS records. `unknown` if this machine's DNS servers do not answer. */
  named: Visit[] | 'unknown'
  /** The visits at the entry point's addresses. */
  direct: Visit[]
  /** The visited addresses at which port 80 is closed. */
  closedPorts: ClosedPort[]
  hasHttpProxy: boolean
}

export interface Verdict {
  /** Empty if the site works. */
  faults: string[]
  /** Sentences about a site that works. */
  remarks: string[]
  /** Whether a fault may vanish within seconds, because Traefik or the application is still starting. */
  mayImprove: boolean
}

const httpsAdvice = 'run "docker rollcall init --https EMAIL" with your hosts'

export function judgeSite(observation: Observation): Verdict {
  const { site, entry, direct, closedPorts } = observation
  const named = observation.named === 'unknown' ? [] : observation.named
  if (observation.hasHttpProxy && [...named, ...direct].every(isClosed)) {
    const fault = `This machine uses an HTTP proxy, and cannot connect directly. Point ${site.url.hostname} to ${recordTarget(entry)}, and open the site in a browser.`
    return { faults: [fault], remarks: [], mayImprove: false }
  }
  const own = named.filter((visit) => reachesEntry(visit, observation))
  const others = named.filter((visit) => !own.includes(visit))
  const proxies = others.filter((visit) => serves(visit, observation))
  const working = [...own, ...proxies]
  // A machine without IPv6 cannot judge an AAAA record.
  const untested = working.length > 0 ? others.filter(lacksIpv6) : []
  const wrong = others.filter((visit) => !proxies.includes(visit) && !untested.includes(visit))

  // Behind a working proxy, the entry point may accept only that proxy, and needs no certificate.
  const isProxied = own.length === 0 && proxies.length > 0
  const served = own.length > 0 ? own : direct
  const ports = (isProxied ? [] : served).flatMap((visit) => [
    ...closedPorts.filter(({ address }) => address === visit.address),
    ...closedPortsOf(visit, entry),
  ])
  const isReachable = own.length > 0 && ports.length === 0
  const certificates = isProxied ? [] : served.flatMap((visit) => certificateFault(visit, isReachable) ?? [])
  const answers = served.flatMap((visit) => answerFault(visit, observation) ?? [])
  const faults = union(
    recordFaults(observation, wrong, working.length > 0),
    describeClosedPorts(ports),
    certificates,
    answers,
  )
  const detours = [
    ...proxies.map(
      ({ address }) =>
        `The name leads to ${address}. Unless that is your proxy or another address of the entry point, point the name to ${recordTarget(entry)}.`,
    ),
    ...(own.length > 0 ? untested : []).map(
      ({ address }) =>
        `This machine cannot test the AAAA record ${address}. Let's Encrypt and many visitors prefer that record, so remove it unless it leads to the entry point.`,
    ),
  ].slice(0, 1)
  return {
    faults: faults.length > 0 ? [...faults, ...detours] : [],
    remarks: union(working.flatMap(remarksOn), detours),
    mayImprove: answers.length > 0 || (isReachable && certificates.length > 0),
  }
}

/** One sentence for each address. */
export function describeClosedPorts(ports: readonly ClosedPort[]): string[] {
  return [...Map.groupBy(ports, ({ address }) => address)].map(([address, closed]) => {
    const numbers = union(closed.map(({ port }) => port)).sort((a, b) => a - b)
    const subject = numbers.length > 1 ? `Ports ${numbers.join(' and ')}` : `Port ${numbers[0]}`
    const isRefused = closed.every(({ reason }) => reason === 'refused')
    const advice = `Allow TCP ${subject.toLowerCase()} in your provider's firewall and on the host`
    if (isRefused)
      return `${subject} of ${address} refused the connection. ${advice}, and check Traefik with "docker rollcall status".`
    const mayLackRoute = !isInternetAddress(address) || isIPv6(address)
    return `${subject} of ${address} did not respond. ${advice}${mayLackRoute ? ', unless this machine has no route to that address' : ''}.`
  })
}

const isClosed = ({ outcome }: Visit): boolean => outcome.kind === 'closed'

const lacksIpv6 = ({ address, outcome }: Visit): boolean =>
  isIPv6(address) && outcome.kind === 'closed' && outcome.port.reason === 'unroutable'

/** Each Traefik has its own certificates, so an equal certificate proves that a router or a load balancer passes the connection on. */
function reachesEntry(visit: Visit, observation: Observation): boolean {
  const { entry, direct } = observation
  const { address, certificate, outcome } = visit
  if (addressesOf(entry).includes(address)) return true
  // From behind a jump host, there is nothing to compare with.
  if (direct.every(isClosed)) return certificate?.state === 'default'
  if (certificate) return direct.some((each) => each.certificate?.fingerprint === certificate.fingerprint)
  const fault = answerFault(visit, observation)
  const hasResponded = ['status', 'no-route'].includes(outcome.kind)
  return hasResponded && fault !== undefined && direct.some((each) => answerFault(each, observation) === fault)
}

/** Whether another server than the entry point answers as the site might. */
function serves(visit: Visit, observation: Observation): boolean {
  const isMissing = ({ outcome }: Visit): boolean => outcome.kind === 'status' && outcome.status === 404
  if (isMissing(visit) && !observation.direct.some(isMissing)) return false
  return !isClosed(visit) && !certificateFault(visit, false) && !answerFault(visit, observation)
}

function recordFaults({ site, entry, named }: Observation, wrong: readonly Visit[], hasGoodRecord: boolean): string[] {
  const name = site.url.hostname
  const target = recordTarget(entry)
  const hookAdvice =
    entry.hasHook && !entry.sharedAddress
      ? ' If your entry hook changes DNS records, add the name to its settings, such as CLOUDFLARE_NAMES.'
      : ''
  if (named === 'unknown')
    return [`The DNS servers of this machine gave no answer for ${name}. The name must point to ${target}.`]
  if (named.length === 0) {
    const type = addressesOf(entry).length > 0 && addressesOf(entry).every(isIPv6) ? 'AAAA' : 'A'
    return [`${name} has no DNS record. Create an ${type} record that points to ${target}.${hookAdvice}`]
  }
  if (hasGoodRecord)
    return wrong.map(
      (visit) =>
        `${name} also has the ${isIPv6(visit.address) ? 'AAAA' : 'A'} record ${visit.address}, which ${behaviourOf(visit)}. Correct or remove that record.`,
    )
  const [first] = wrong
  if (first === undefined) return []
  if (first.outcome.kind === 'redirect-loop')
    return [
      `${name} leads to ${first.address}, which redirects in a loop. A proxy must connect to the entry point with HTTPS: in Cloudflare, change the SSL/TLS mode from Flexible to Full.`,
    ]
  const rest =
    wrong.length > 1 ? ` The name also has the addresses ${listOf(wrong.slice(1).map(({ address }) => address))}.` : ''
  return [
    `${name} leads to ${first.address}, which ${behaviourOf(first)}.${rest} Point the name to ${target}. If you have just done that, wait until the old record expires.${hookAdvice}`,
  ]
}

/** Completes a sentence about a server that does not serve the site. */
function behaviourOf({ outcome, certificate }: Visit): string {
  if (certificate && !['valid', 'untrusted'].includes(certificate.state)) return 'has no valid certificate for the name'
  switch (outcome.kind) {
    case 'closed':
      return `accepts no connection on port ${outcome.port.port}`
    case 'status':
      return `responds with status ${outcome.status}`
    case 'no-route':
      return 'responds with status 404'
    case 'redirect-loop':
      return 'redirects in a loop'
    case 'timeout':
      return 'does not respond'
    case 'client-certificate':
      return 'requires a client certificate'
    case 'error':
      return `fails with ${outcome.code}`
  }
}

/** Without HTTPS, a visit reaches port 443 only through a redirect, which is the application's fault. */
const closedPortsOf = ({ outcome }: Visit, { hasHttps }: EntryPoint): ClosedPort[] =>
  outcome.kind === 'closed' && (hasHttps || outcome.port.port === 80) ? [outcome.port] : []

/** @param isReachable whether the name and the ports lead to the entry point */
function certificateFault({ certificate }: Visit, isReachable: boolean): string | undefined {
  if (certificate?.state === 'expired') return 'The certificate has expired. To see why, run "docker rollcall status".'
  if (certificate?.state !== 'default' && certificate?.state !== 'other-name') return undefined
  return isReachable
    ? 'The certificate has not arrived yet. If it is still missing in five minutes, run "docker rollcall status".'
    : 'The certificate is missing. It arrives by itself within five minutes after the name and port 80 lead to the entry point.'
}

function answerFault({ outcome }: Visit, { site, entry }: Observation): string | undefined {
  const { service, hasChosenPath, url } = site
  const logs = `"docker rollcall compose logs ${service}"`
  switch (outcome.kind) {
    case 'closed':
      return entry.hasHttps || outcome.port.port === 80
        ? undefined
        : `${service} redirects to HTTPS, which Traefik does not serve. To add HTTPS, ${httpsAdvice}.`
    case 'no-route':
      return `The answer is "404 page not found", which Traefik sends if it has no route. Check the Traefik labels of ${service}, and run "docker rollcall status". If ${service} has no page at ${url.pathname}, set SERVICE_SITE_CHECK=/PATH.`
    case 'redirect-loop':
      return `${service} redirects in a loop. Traefik passes requests on with plain HTTP, so let the application trust the header X-Forwarded-Proto.`
    case 'timeout':
      return `${service} did not respond in time, and may still be starting. See ${logs}.`
    case 'error':
      return `The request failed with ${outcome.code}. Run "docker rollcall status".`
    case 'client-certificate':
      return undefined
    case 'status':
      if (outcome.status === 502 || outcome.status === 504)
        return `Traefik cannot reach ${service} (status ${outcome.status}). If ${service} has finished starting, check that it listens on 0.0.0.0, and on the port in its Traefik labels or in "expose".`
      if (outcome.status === 503)
        return `${service} has no ready container (status 503), and may still be starting. See ${logs}.`
      if (outcome.status >= 500 || (outcome.status === 404 && hasChosenPath))
        return `${service} responds with status ${outcome.status}. See ${logs}.`
      // Django and others answer in this way if their settings lack the name.
      return outcome.status === 400
        ? `${service} responds with status 400. Check that the application allows the host name ${url.hostname}, and see ${logs}.`
        : undefined
  }
}

function remarksOn({ outcome, certificate }: Visit): string[] {
  const remarks: string[] = []
  if (outcome.kind === 'status' && outcome.status >= 400) remarks.push(`It responds with status ${outcome.status}.`)
  if (outcome.kind === 'client-certificate') remarks.push('It requires a client certificate.')
  if (certificate?.state === 'untrusted')
    remarks.push('Its certificate is from a private or staging authority, which browsers must be told to trust.')
  return remarks
}
