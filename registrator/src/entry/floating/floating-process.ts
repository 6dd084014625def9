/**
 * Runs keepalived while this host's Traefik responds. The hosts find each other in the local agent's copy of the catalog, and then need
 * neither the agent nor a quorum. Runs in the host's network.
 */
import { networkInterfaces } from 'node:os'
import { nextIndex } from 'registry/client'
import { floatingMeta, floatingService } from 'registry/entry-point'
import { parseIpv4 } from 'registry/ip'
import type { Millis } from 'registry/model'
import { type EntryContext, repeat, watchWait } from '../context.ts'
import { ProxyHealth } from '../proxy-request.ts'
import { register } from '../registration.ts'
import { drainAddress, placeOf, releaseAddress } from './host-address.ts'
import { Keepalived } from './keepalived.ts'
import { keepalivedConfig } from './keepalived-config.ts'

const checkInterval: Millis = 500
const reportInterval: Millis = 10_000

const isHeld = (address: string): boolean =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some((each) => each.address === address))

export async function runFloatingAddress(context: EntryContext, address: string): Promise<void> {
  const { client, host, signal } = context
  const health = new ProxyHealth({ host: '127.0.0.1', port: 80 })
  const keepalived = new Keepalived('/run', context.log, () => releaseAddress(address))
  /** Undefined until the other hosts can know of this host. Before that, this host would not hear the holder, and would take the address. */
  let peers: string[] | undefined
  let index = 0
  let reported = { state: '', at: 0 }
  await releaseAddress(address)
  void repeat(context, 'find the other hosts', async () => {
    const result = await client.catalog.service(floatingService, { stale: true, index, wait: watchWait, signal })
    index = nextIndex(index, result.index)
    const instances = result.value.filter(({ ServiceMeta }) => ServiceMeta?.[floatingMeta.address] === address)
    if (instances.some(({ Node }) => Node === host))
      peers = instances
        .flatMap(({ Node, ServiceAddress }) => (Node !== host && parseIpv4(ServiceAddress) ? ServiceAddress : []))
        .sort()
    return 0
  })
  void repeat(context, 'report to the agent', async () => {
    const Meta = { [floatingMeta.address]: address, ...(isHeld(address) && { [floatingMeta.isHeld]: 'yes' }) }
    const instance = { Name: floatingService, Address: placeOf(address).ownAddress, Meta }
    const state = JSON.stringify(instance)
    if (state === reported.state && performance.now() - reported.at < reportInterval) return checkInterval
    await register(client, { ...instance, Check: { Name: 'keepalived', TTL: '40s', Status: 'passing' } })
    await client.agent.updateCheck(
      `service:${floatingService}`,
      'passing',
      `${Meta[floatingMeta.isHeld] ? 'Holds' : 'Stands by for'} ${address}`,
    )
    reported = { state, at: performance.now() }
    return checkInterval
  })
  void repeat(context, 'check Traefik', () => health.check().then(() => checkInterval))
  await repeat(context, 'run keepalived', async () => {
    if (health.isUp && peers !== undefined) await keepalived.run(keepalivedConfig(placeOf(address), peers))
    else await keepalived.stop()
    return checkInterval
  })
  if (isHeld(address) && peers?.length) await drainAddress(address).catch(() => {})
  await keepalived.stop()
}
