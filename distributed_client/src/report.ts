/**
 * The report about a service's instances, and its text. Pure, and independent of the order in which the registry and DNS return
 * their results.
 */
import { type ServiceEntryShape, UnexpectedAnswer } from 'registry/client'

interface Instance {
  node: string
  /** The node's address. */
  address: string
  id: string
  port: number
}

export interface Report {
  service: string
  /** The instances without a critical check, as in DNS; sorted by node, then id. */
  instances: Instance[]
  /** The other instances, if there are any. Those of a dead host stay registered. */
  unhealthy?: Instance[]
  /** Addresses that DNS returns for the service: those of the instances in their order, then any others. */
  addresses: string[]
  /** Why the DNS query failed. A name that does not exist is no failure; it has no addresses. */
  dnsFailure?: string
}

/** @param resolved addresses from DNS, or the error of the query */
export function reportOf(service: string, answered: ServiceEntryShape[], resolved: string[] | Error): Report {
  const entries = answered.toSorted(
    (one, other) => compare(one.Node.Node, other.Node.Node) || compare(one.Service.ID, other.Service.ID),
  )
  const instances = entries.filter(isHealthy).map(instanceOf)
  const unhealthy = entries.filter((entry) => !isHealthy(entry)).map(instanceOf)
  const registered = { service, instances, ...(unhealthy.length > 0 && { unhealthy }) }
  if (resolved instanceof Error) return { ...registered, addresses: [], dnsFailure: resolved.message }
  // DNS shuffles its answers on purpose; sort by node, so that repeated reports are equal.
  const known = entries.flatMap(({ Node, Service }) => [Service.Address, Node.Address])
  const answers = new Set(resolved)
  const inOrder = [...new Set(known)].filter((address) => answers.has(address))
  const others = [...answers].filter((address) => !inOrder.includes(address)).sort(compare)
  return { ...registered, addresses: [...inOrder, ...others] }
}

/** The book's two lines per healthy instance and one line per other, or one line if there is no instance. */
export function linesOf(report: Report): string[] {
  const found = report.instances.flatMap((instance) => [
    `Application ${report.service} with element ${instance.id} on port ${instance.port} found on node ${instance.node} (${instance.address}).`,
    dnsLine(report),
  ])
  const leftOut = (report.unhealthy ?? []).map(
    ({ id, node, address }) => `Leaving out ${id} on node ${node} (${address}): it is registered, but not healthy.`,
  )
  const lines = [...found, ...leftOut]
  return lines.length > 0 ? lines : ['There are no distributed applications registered in Consul']
}

/** Printed in place of a report when the registry cannot be queried. */
export function failureLine(error: Error, { again }: { again: boolean }): string {
  const what = error instanceof UnexpectedAnswer ? 'The registry gives no answer' : 'The registry cannot be reached'
  return `${what}${again ? ', trying again' : ''}: ${error.message}`
}

/** "a", "a and b", "a, b and c". */
export function joinWithAnd(items: readonly string[]): string {
  if (items.length < 2) return items.join('')
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`
}

function isHealthy({ Checks }: ServiceEntryShape): boolean {
  return Checks.every(({ Status }) => Status !== 'critical')
}

function instanceOf({ Node, Service }: ServiceEntryShape): Instance {
  return { node: Node.Node, address: Node.Address, id: Service.ID, port: Service.Port }
}

function dnsLine({ service, addresses, dnsFailure }: Report): string {
  if (dnsFailure !== undefined) return `We cannot resolve DNS - ${service}: ${dnsFailure}.`
  if (addresses.length === 0) return `We cannot resolve DNS - ${service} resolves to no address.`
  return `We can also resolve DNS - ${service} resolves to ${joinWithAnd(addresses)}.`
}

/** Compares by code unit, independent of the locale. */
function compare(one: string, other: string): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
