/** Lets the installer compare the sites of a new Traefik with the sites of the Traefik that it has replaced. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from 'registry/client'
import { entryNotices, siteName } from 'registry/entry-point'
import type { Millis } from 'registry/model'
import { checkSite, findSites, type ProxyPorts } from './site-checks.ts'

export interface ServedSite {
  url: string
  /** The site had no valid certificate, so the next Traefik needs none either. */
  lacksCertificate: boolean
}

const retryInterval: Millis = 200

export async function servedSites(client: Client, proxy: ProxyPorts): Promise<ServedSite[]> {
  const results = (await findSites(client)).map(async (site) => {
    const faults = await checkSite(site, proxy, Date.now())
    const isServed = faults.every(({ kind }) => kind === entryNotices.certificate)
    return isServed ? [{ url: site.url, lacksCertificate: faults.length > 0 }] : []
  })
  return (await Promise.all(results)).flat()
}

/** Waits until each site has been served once, or has left the catalog. @throws Error that names the other sites */
export async function awaitSites(
  client: Client,
  proxy: ProxyPorts,
  expected: readonly ServedSite[],
  timeout: Millis,
): Promise<void> {
  const deadline = performance.now() + timeout
  const pending = new Map(expected.map((site) => [site.url, site]))
  for (;;) {
    const sites = (await findSites(client)).filter(({ url }) => pending.has(url))
    const results = sites.map(async (site) => {
      const needsCertificate = !pending.get(site.url)?.lacksCertificate
      const faults = await checkSite(site, proxy, Date.now())
      const fault = faults.find(({ kind }) => needsCertificate || kind !== entryNotices.certificate)
      if (fault === undefined) pending.delete(site.url)
      return fault ? [`${siteName(site.url)} ${fault.reason ?? 'has no route'}`] : []
    })
    const failures = (await Promise.all(results)).flat()
    if (failures.length === 0) return
    if (performance.now() >= deadline) throw new Error(failures.join(', '))
    await pause(retryInterval)
  }
}
