import type { ServiceRules } from '../src/services/desired-services.ts'
import type { RegistratorOptions } from '../src/sync/registrator.ts'

/** The registrator's rules with default options. */
export const usualRules: RegistratorOptions['rules'] = {
  ip: undefined,
  naming: undefined,
  internal: false,
  explicit: false,
  tags: '',
  ipLabel: undefined,
  deregister: 'always',
  health: 'check',
  paused: 'critical',
  drain: 'critical',
  network: undefined,
  ipv6: false,
  prefix: 'SERVICE_',
  labels: new Set(['prometheus']),
  severalNames: false,
  ttl: 0,
}

/** The default rules plus the facts that engine and agent add, as with Consul. */
export const imageRules: ServiceRules = {
  ...usualRules,
  owner: { id: 'host1', engine: 'ENGINE' },
  hostname: 'host1',
  hostAddress: '10.0.0.5',
  bridgeAddress: '172.17.0.1',
  pageOf: () => '',
  naming: 'image',
  claims: { holdersOf: () => [], isApart: () => false, isFormer: () => false, isRouted: () => false },
}
