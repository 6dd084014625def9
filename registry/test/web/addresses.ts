/** Where each page is seen in its states. */
import {
  address,
  hostAddress,
  keyAddress,
  projectAddress,
  serviceAddress,
  sessionAddress,
} from '../../src/diagnosis/links.ts'
import { hostileName, longName, oddName, type SampleCluster } from './sample-cluster.ts'

/** Addresses by the page's path in `pages.ts`. The first shows the page in its usual state. */
type Addresses = Readonly<Record<string, readonly [string, ...string[]]>>

export const addressesIn = ({ session, keys, cluster }: SampleCluster): Addresses => ({
  '': [''],
  projects: ['projects'],
  'projects/:name': [
    projectAddress('shop'),
    projectAddress('blog'),
    address(projectAddress('shop'), { q: hostileName }),
    projectAddress(`no ${hostileName}`),
  ],
  services: [
    'services',
    address('services', { q: 'tag:v1', sort: 'instances' }),
    address('services', { health: 'down' }),
    address('services', { q: hostileName }),
    address('services', { q: longName, health: 'partly' }),
  ],
  'services/:name': [
    serviceAddress('web'),
    ...['redis', 'postgres', 'billing', 'api', 'consul', hostileName, longName, oddName, '..'].map(serviceAddress),
    serviceAddress(`no ${hostileName}`),
  ],
  hosts: ['hosts', address('hosts', { health: 'silent' }), address('hosts', { q: hostileName, sort: 'distance' })],
  'hosts/:name': [hostAddress('host1'), ...['host2', 'host3', 'host4', `no ${hostileName}`].map(hostAddress)],
  keys: [
    'keys',
    keyAddress('apps/'),
    address('keys', { q: hostileName }),
    keyAddress('no/such/folder/'),
    ...keys.map(keyAddress),
    keyAddress('apps/web'),
  ],
  'keys/:name': [
    address('keys/edit', { key: 'apps/web/config' }),
    address('keys/value', { key: 'apps/web/config', formatted: 1 }),
    address('keys/new', { key: 'apps/' }),
    address('keys/edit', { key: 'apps/web/bytes' }),
    address('keys/delete', { key: 'apps/' }),
    address('keys/delete', { key: 'locks/web' }),
    address('keys/delete', { key: `no ${hostileName}` }),
  ],
  dns: [
    address('dns', { name: 'web.service.consul' }),
    'dns',
    address('dns', { name: 'redis.service.consul', over: 'tcp' }),
    address('dns', { name: 'web.service.consul', type: 'SRV' }),
    address('dns', { name: cluster.host(1).address, type: 'PTR' }),
    address('dns', { name: 'no.service.consul' }),
    address('dns', { name: 'for.others.to.answer.invalid' }),
    address('dns', { name: hostileName }),
  ],
  events: [
    'events',
    address('events', { service: 'web', what: 'services' }),
    address('events', { host: 'host4', what: 'failures' }),
    address('events', { service: hostileName }),
    address('events', { at: '2020-01-01T03:00:00Z' }),
  ],
  cluster: ['cluster'],
  sessions: ['sessions', address('sessions', { q: hostileName }), address('sessions', { q: 'nobody' })],
  'sessions/:name': [sessionAddress(session), sessionAddress(hostileName)],
  search: [
    address('search', { q: 'web' }),
    'search',
    address('search', { q: hostileName }),
    address('search', { q: 'wbe' }),
    address('search', { q: 'nothing has this name' }),
  ],
  // Access control is off in this cluster: `access.ts` has these pages as they are with it.
  access: ['access'],
  'tokens/:name': ['tokens/x'],
  'policies/:name': ['policies/x'],
  'roles/:name': ['roles/x'],
  'sign-in': ['sign-in'],
})
