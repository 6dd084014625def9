/** Finds the entry point of a running cluster. Needs no quorum. */
import { isIPv4 } from 'node:net'
import { entryMeta, entryService, floatingMeta, floatingService, proxyContainer } from 'registry/entry-point'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { union } from 'rollcall-core/model/lists'
import type { Cluster } from '../../engine/cluster.ts'
import type { Located } from '../../engine/inventory.ts'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'
import { type EntryHost, type EntryPoint, loginAddresses, visitorAddress } from './entry-addresses.ts'

/** @param containers the containers outside the project @returns undefined if no host runs Rollcall's Traefik */
export async function findEntryPoint(
  { registry, hosts }: Pick<Cluster, 'registry' | 'hosts'>,
  network: VisitorNetwork,
  containers: readonly Located<ContainerSummary>[],
): Promise<EntryPoint | undefined> {
  const options = { stale: true, signal: AbortSignal.timeout(network.timeout) }
  const [{ value: registered }, { value: floating }] = await Promise.all([
    registry.catalog.service(entryService, options),
    registry.catalog.service(floatingService, options),
  ])
  // The catalog may still have the instance of an abandoned host.
  const instances = registered.filter(({ Node }) => hosts.all.some(({ name }) => name === Node))
  // A Traefik with the user's own file provider has no instance in the catalog.
  const proxies = proxiesAmong(containers)
  const names = union(
    instances.map(({ Node }) => Node),
    proxies.map(({ host }) => host.name),
  )
  if (names.length === 0) return undefined

  const locate = async (name: string): Promise<EntryHost> => {
    const login = await loginAddresses(network, hosts.all.find((host) => host.name === name)?.address ?? '')
    const own = instances.flatMap(({ Node, Address }) => (Node === name ? Address : []))
    return { name, address: visitorAddress([...login, ...own]) }
  }
  // The last argument of this container is the provider's floating IP.
  const held = containersNamed(containers, 'rollcall-entry-address').map(
    ({ value }) => value.Command?.split(' ').at(-1) ?? '',
  )
  const shared = floating.map(({ ServiceMeta }) => ServiceMeta?.[floatingMeta.address] ?? '')
  return {
    hosts: await Promise.all(names.sort().map(locate)),
    sharedAddress: [...shared, ...held].find(isIPv4) ?? '',
    hasHook: instances.some(({ ServiceMeta }) => ServiceMeta?.[entryMeta.hasHook]),
    hasHttps:
      instances.some(({ ServiceMeta }) => ServiceMeta?.[entryMeta.hasHttps]) ||
      proxies.some(({ value }) => value.Ports?.some(({ PublicPort }) => PublicPort === 443)),
  }
}

/** The containers of Rollcall's Traefik. Sends no request. */
export const proxiesAmong = (containers: readonly Located<ContainerSummary>[]): Located<ContainerSummary>[] =>
  containersNamed(containers, proxyContainer)

const containersNamed = (containers: readonly Located<ContainerSummary>[], name: string): Located<ContainerSummary>[] =>
  containers.filter(({ value }) => value.Names.includes(`/${name}`))
