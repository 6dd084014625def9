/**
 * An agent for dry runs of requests: reads work, and each change throws `DryRun` instead. Methods that are not listed
 * here count as changes, so a new method of `AgentApi` is safe by default.
 */
import type { AgentApi } from '../agent-api.ts'

/** The request would now change something, or ask other agents. */
export class DryRun extends Error {
  override name = 'DryRun'
}

type MembersByPath = { '': (keyof AgentApi)[] } & {
  [Part in keyof AgentApi as `${Part}.`]?: (keyof AgentApi[Part])[]
}

const readable: Partial<Record<string, string[]>> = {
  '': [
    'identity',
    'view',
    'read',
    'members',
    'unresponsiveMembers',
    'ownMember',
    'leader',
    'peers',
    'wholeCatalog',
    'statistics',
    'configuration',
  ],
  'local.': ['services', 'checks', 'healthChecks'],
  'events.': ['list'],
  'suspects.': ['hosts', 'leftOut', 'index'],
  'coordinates.': ['own'],
  'queries.': ['resolve', 'executeLocally', 'hasFailover', 'restrictedTo'],
  'datacenters.': ['knows'],
  'acl.': ['access', 'signInKey', 'signedInAccess', 'forwardedAccess', 'digest', 'newSecret', 'agentAccess', 'catchUp'],
  'notices.': ['own', 'reportedBy'],
  'containerReport.': ['get'],
  'resources.': ['of'],
} satisfies MembersByPath

export function dryRunApi(agent: AgentApi): AgentApi {
  return guarded(agent, '')
}

function guarded<T extends object>(target: T, path: string): T {
  return new Proxy(target, {
    get(_target, name) {
      const member = `${path}${String(name)}`
      // Read from the target: the proxy has none of the private fields.
      const value: unknown = Reflect.get(target, name)
      if (readable[path]?.includes(String(name))) return typeof value === 'function' ? value.bind(target) : value
      if (typeof value === 'object' && value !== null) return guarded(value, `${member}.`)
      if (typeof value !== 'function') return value
      return () => {
        throw new DryRun(member)
      }
    },
  })
}
