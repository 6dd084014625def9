/** The override file that gives a project its first site, with the instructions for the user. Pure. */
import type { Labels } from 'rollcall-core/model/docker-shapes'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { isTlsPort } from './http-ports.ts'
import { portLabelOf, siteTargetsOf, traefikNamesIn } from './site-labels.ts'
import { ownProxyNotes } from './traefik-ports.ts'
import {
  isTraefikPort,
  type NetworkFacts,
  needsPublishedPort,
  portKeysOf,
  remainingPortsOf,
} from './unpublished-ports.ts'
import type { WebService } from './web-service.ts'

/** The file for the new lines. */
export interface OverrideFile {
  /** Relative to the current directory. */
  path: string
  exists: boolean
  /** What makes Compose read the file. Undefined if Compose reads the file anyway. */
  missingFrom?: 'options' | 'COMPOSE_FILE' | undefined
}

interface SiteProposal extends NetworkFacts {
  web: WebService
  file: OverrideFile
  /** The labels of the containers of other projects. */
  otherLabels: readonly Labels[]
}

const exampleSiteName = 'www.example.com'

/** Ends with the YAML, which has no further indentation, so that the user can paste it. */
export function siteOverrideAdvice(proposal: SiteProposal): string {
  const { project, web, file } = proposal
  const others = Object.keys(project.services).filter(
    (name) => name !== web.name && project.services[name]?.ports?.some(isTraefikPort),
  )
  const yaml = [
    'services:',
    ...serviceLines(web.name, [...portKeysOf(proposal, web.name, web.port), ...labelLines(proposal)]),
    ...others.flatMap((name) => serviceLines(name, portKeysOf(proposal, name, undefined))),
  ]
  return [
    `Project ${project.name} has no site, so Traefik does not serve the project. Its web service seems to be ${web.name}, at port ${web.port}.`,
    ...[web.name, ...others].flatMap((name) => ownProxyNotes(name, project.services[name] as ComposeService)),
    ...portNotes(proposal),
    `${savingStep(file)}, replace ${exampleSiteName} with your site's name, and run "up" again${readingStep(file)}:`,
    '',
    ...yaml,
  ].join('\n')
}

function savingStep({ path, exists }: OverrideFile): string {
  return exists ? `Merge these lines into ${path}` : `Save these lines as ${path}`
}

function readingStep({ path, missingFrom }: OverrideFile): string {
  if (missingFrom === 'options') return `, with ${path} in one more -f option after the others`
  return missingFrom === 'COMPOSE_FILE' ? `, with ${path} at the end of COMPOSE_FILE` : ''
}

function portNotes(proposal: SiteProposal): string[] {
  const { name, port } = proposal.web
  const service = proposal.project.services[name] as ComposeService
  const notes: string[] = []
  if (needsPublishedPort(proposal, name))
    notes.push(
      `The private network does not reach ${name}, so these lines publish port ${port} for Traefik. Visitors can reach that port without HTTPS.`,
    )
  if (isTlsPort(port))
    notes.push(
      `Port ${port} usually expects HTTPS, but Traefik sends plain HTTP. If ${name} has a port for HTTP, use that port.`,
    )
  const kept = remainingPortsOf(service, port).filter(({ published, host_ip }) => Number(published) > 0 && !host_ip)
  if (kept.length > 0 && service.labels?.['rollcall.publish'] === undefined) {
    const [{ published, protocol = 'tcp' }] = kept as [(typeof kept)[number]]
    notes.push(
      `The other published ports answer only on the host of ${name}. For every host, add a label such as rollcall.publish: "${published}/${protocol}".`,
    )
  }
  return notes
}

function serviceLines(name: string, keys: readonly string[]): string[] {
  const isPlain = /^[a-z][\w.-]*$/i.test(name) && !/^(true|false|null|yes|no|on|off|y|n)$/i.test(name)
  const commented = keys.map((key) => (key.includes('!override') ? `${key}  # needs Compose 2.24.4 or newer` : key))
  return [`  ${isPlain ? name : JSON.stringify(name)}:`, ...commented.map((key) => `    ${key}`)]
}

/** Completes the router and the service that the labels may already have. */
function labelLines({ project, web, otherLabels }: SiteProposal): string[] {
  const { labels } = project.services[web.name] as ComposeService
  const router = traefikNamesIn('routers', labels)[0] ?? unusedName(project.name, otherLabels)
  const target = siteTargetsOf(labels)[0]?.name ?? router
  const keyText = (key: string): string => (/^[\w.-]+$/.test(key) ? key : JSON.stringify(key))
  return [
    'labels:',
    '  traefik.enable: "true"',
    `  ${keyText(`traefik.http.routers.${router}.rule`)}: Host(\`${exampleSiteName}\`)`,
    `  ${keyText(portLabelOf(target))}: "${web.port}"`,
  ]
}

/** The names of routers and services are global. No two projects have the same name, but a user may have given that name to a router. */
function unusedName(project: string, otherLabels: readonly Labels[]): string {
  const used = otherLabels
    .flatMap((labels) => [...traefikNamesIn('routers', labels), ...traefikNamesIn('services', labels)])
    .map((name) => name.toLowerCase())
  let name = project
  for (let number = 2; used.includes(name); number++) name = `${project}-${number}`
  return name
}
