/**
 * An agent for trying what a request would do: it can be read, and each change ends with `DryRun` in its place. What is not listed
 * here counts as a change, so a new method of the surface is safe until somebody adds it.
 */
import type { AgentSurface } from '../surface.ts'

/** The request would now change something, or ask other agents. */
export class DryRun extends Error {
  override name = 'DryRun'
}

const readable = new Set([
  ...['identity', 'view', 'read', 'members', 'ownMember', 'leader', 'peers', 'wholeCatalog', 'statistics'],
  ...['configuration', 'local.services', 'local.checks', 'local.healthChecks', 'events.list', 'coordinates.own'],
  ...['queries.resolve', 'queries.executeLocally', 'queries.hasFailover', 'queries.restrictedTo', 'datacenters.knows'],
  ...['acl.access', 'acl.signInKey', 'acl.signedInAccess', 'acl.forwardedAccess', 'acl.digest', 'acl.newSecret'],
  ...['acl.agentAccess', 'notices.own', 'notices.toldBy'],
])

export function dryRunSurface(agent: AgentSurface): AgentSurface {
  return guarded(agent, '')
}

function guarded<T extends object>(target: T, path: string): T {
  return new Proxy(target, {
    get(_target, name) {
      const member = `${path}${String(name)}`
      // Not of the proxy, which has none of the private fields.
      const value: unknown = Reflect.get(target, name)
      if (readable.has(member)) return typeof value === 'function' ? value.bind(target) : value
      if (typeof value === 'object' && value !== null) return guarded(value, `${member}.`)
      if (typeof value !== 'function') return value
      return () => {
        throw new DryRun(member)
      }
    },
  })
}
