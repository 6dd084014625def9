/** The expressions of `deploy.placement.constraints`. As in Swarm, values are compared without regard to case. Pure. */
import type { HostFacts } from './placement-shapes.ts'

const syntax =
  /^\s*(?:node\.(hostname|role|platform\.arch|platform\.os)|(node|engine)\.labels\.([^\s=!]+))\s*([=!])=\s*(\S.*?)\s*$/i

const architectureAliases: Record<string, string> = {
  x86_64: 'amd64',
  aarch64: 'arm64',
  armv7l: 'arm',
  armv6l: 'arm',
  i686: '386',
}

/** Whether a host satisfies the constraint. Undefined if the constraint is not supported. */
export function parseConstraint(constraint: string): ((host: HostFacts) => boolean) | undefined {
  const [, field = '', owner = '', label = '', operator, value] = syntax.exec(constraint) ?? []
  if (value === undefined) return undefined
  const compare = (actual: string | undefined, expected = value) =>
    (actual?.toLowerCase() === expected.toLowerCase()) === (operator === '=')
  // The facts of an unreachable host are unknown, and are no reason to move a service away.
  switch ((field || owner).toLowerCase()) {
    case 'hostname':
      return (host) => compare(host.name)
    case 'platform.arch':
      return (host) => !host.isReachable || compare(host.architecture, architectureOf(value))
    case 'platform.os':
      return () => compare('linux')
    case 'node':
      return (host) => (!host.isReachable && !(label in host.nodeLabels)) || compare(host.nodeLabels[label])
    case 'engine':
      return (host) => !host.isReachable || compare(host.engineLabels[label])
    default:
      return () => true
  }
}

/** Swarm's roles have no equivalent, so each host satisfies a constraint on the role. */
export const isRoleConstraint = (constraint: string): boolean => /^\s*node\.role\b/i.test(constraint)

/** The name of an architecture in image manifests. */
export const architectureOf = (name: string): string => architectureAliases[name.toLowerCase()] ?? name
