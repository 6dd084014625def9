/** What Rollcall's Traefik offers to the labels, according to the flags of its containers. The flags include TRAEFIK_OPTIONS. Pure. */
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { union } from 'rollcall-core/model/lists'
import { knownMinorVersion } from './traefik-options.ts'

export interface TraefikSetup {
  entryPoints: string[]
  resolvers: string[]
  /** The entry point `web` redirects every request to HTTPS. */
  redirectsHttp: boolean
  /** The user defines middlewares and TLS options in files. */
  hasUserFiles: boolean
  defaultRuleSyntax: string
  /** Traefik may have options that `traefikOptions` lacks. */
  isNewer: boolean
}

type Proxy = Pick<ContainerSummary, 'Command' | 'Labels'>

/** What any of the proxies offers counts. Undefined without a proxy, or if a proxy is no Traefik 3 that its flags configure. */
export function traefikSetupOf(proxies: readonly Proxy[]): TraefikSetup | undefined {
  const commands = proxies.map(({ Command = '' }) => Command)
  const versions = proxies.map(({ Labels }) => Labels['org.opencontainers.image.version'] ?? '')
  const isUnknown = commands.some((command) => !/--entrypoints\./i.test(command) || /--configfile/i.test(command))
  if (proxies.length === 0 || isUnknown || versions.some((version) => /^v?(?!3\.)\d/.test(version))) return undefined
  const flagged = (pattern: RegExp): string[] =>
    union(commands.flatMap((command) => [...command.matchAll(pattern)].map(([, value = '']) => value)))
  return {
    entryPoints: flagged(/--entrypoints\.([^.=\s]+)/gi),
    resolvers: flagged(/--certificatesresolvers\.([^.=\s]+)/gi),
    redirectsHttp: commands.every((command) => /--entrypoints\.web\.http\.redirections\./i.test(command)),
    hasUserFiles: commands.some((command) => !command.includes('=/rollcall-routes.yml')),
    defaultRuleSyntax: flagged(/--core\.defaultrulesyntax[= ](\w+)/gi)[0] ?? 'v3',
    isNewer: versions.some((version) => Number(version.split('.')[1]) > knownMinorVersion),
  }
}
