/** The services of the catalog that have HTTP routers for Traefik. Works without a leader. */
import type { Client, ServiceEntryShape } from 'registry/client'
import type { Index } from 'registry/model'

interface RoutedService {
  name: string
  /** Changes with the service's instances and their health. */
  index: Index
  instances: ServiceEntryShape[]
}

export async function routedServices({
  catalog,
  health,
}: Pick<Client, 'catalog' | 'health'>): Promise<RoutedService[]> {
  const { value: allTags } = await catalog.services({ stale: true })
  const services: RoutedService[] = []
  for (const [name, tags] of Object.entries(allTags)) {
    if (!tags.some((tag) => /^traefik\.http\.routers\./i.test(tag))) continue
    const { value: instances, index } = await health.service(name, { stale: true })
    services.push({ name, index, instances })
  }
  return services
}

/** Traefik drops the routers of any other instance. */
export const isReady = ({ Checks }: ServiceEntryShape): boolean => Checks.every(({ Status }) => Status !== 'critical')
