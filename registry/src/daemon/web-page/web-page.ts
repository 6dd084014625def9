/** Puts the web page together for the HTTP listener. */

import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import type { Agent } from '../../agent/agent.ts'
import { rollcallVersion } from '../../api/versions.ts'
import type { AgentConfig, WebConfig } from '../../config/agent-config.ts'
import { writeAccessFilter } from '../../config/write-access.ts'
import type { OwnFacts, PresentedCertificate } from '../../diagnosis/own-facts.ts'
import type { Mount } from '../../http/mount.ts'
import { singleTurns } from '../../http/turns.ts'
import type { Log } from '../../io/io.ts'
import type { NodeIo } from '../../io/node.ts'
import { gzipped } from '../../io/node-gzip.ts'
import type { AgentTls } from '../agent-tls.ts'

interface PageProcess {
  logger: { log: Log }
  facts: OwnFacts
  /** Collects functions that close the page's resources. */
  closers: (() => Promise<unknown>)[]
}

/** Answers requests below the page's root. */
type Respond = Mount['respond']

/** Undefined if the page is turned off. */
export function webPage(config: AgentConfig, agent: Agent, io: NodeIo, process: PageProcess): Mount | undefined {
  const { web } = config
  if (web === undefined) return undefined
  const { root, folder } = web
  const isFolder = folder !== undefined && existsSync(folder)
  if (folder !== undefined && !isFolder) {
    process.logger.log(
      'warn',
      'web',
      `ui_dir: the directory ${folder} does not exist; serving the built-in web UI instead`,
    )
  }
  // Loaded at the first request: an agent at which nobody looks does not need it in memory.
  let opened: Promise<Respond> | undefined
  const open = async (): Promise<Respond> => {
    if (!isFolder) return ownPage(config, web, agent, io, process)
    const { staticPage } = await import('./static-page.ts')
    return staticPage(root, folder)
  }
  return {
    root,
    respond: async (request, client) => {
      opened ??= open()
      return (await opened)(request, client)
    },
  }
}

async function ownPage(
  config: AgentConfig,
  web: WebConfig,
  agent: Agent,
  io: NodeIo,
  { logger: { log }, facts, closers }: PageProcess,
): Promise<Respond> {
  const [{ webApp }, { webAssets }, { pageDns }] = await Promise.all([
    import('../../web/web-app.ts'),
    import('./web-assets.ts'),
    import('./page-dns.ts'),
  ])
  const app = webApp(agent, {
    root: web.root,
    ...facts,
    log,
    build: rollcallVersion,
    valueBytesMax: config.http.bodies.value,
    hostNames: browserHostNames(config),
    dashboard: web.dashboard,
    dns: pageDns(config, agent, io, closers),
    sliceTurn: singleTurns(io.turn),
    assets: webAssets(log),
    gzip: gzipped,
    isStopping: () => agent.isStopping,
    mayWrite: writeAccessFilter(config.http.writers),
  })
  return (request, client) => app.fetch(request, client)
}

/** The certificates that this agent presents to others. */
export function presentedCertificates(tls: Pick<AgentTls, 'certificates'>): PresentedCertificate[] {
  return tls.certificates().map(({ file, facts: { notBefore, notAfter } }) => ({ file, notBefore, notAfter }))
}

/** The names of this host, those that our DNS has for it, and those of `-ui-host-name`. */
export function browserHostNames({ nodeName, domain, alternateDomain, datacenter, web }: AgentConfig): string[] {
  const names = [`${nodeName}.node`, `${nodeName}.node.${datacenter}`, 'consul.service', `consul.service.${datacenter}`]
  const domains = [domain, alternateDomain].filter((each) => each !== '')
  const found = domains.flatMap((each) => names.map((name) => `${name}.${each.replace(/\.$/, '')}`))
  return [nodeName, hostname(), ...found, ...(web?.hostNames ?? [])].map((name) => name.toLowerCase())
}
