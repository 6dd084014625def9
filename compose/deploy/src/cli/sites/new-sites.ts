/** Finds the sites whose names a project did not have before an `up`. Pure. */
import { siteUrls } from 'registry/entry-point'
import { typedText, typedTruth } from 'registry/typed-values'
import { composeIdentity } from 'rollcall-core/model/labels'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import type { Site } from './site-verdict.ts'

/** Returns one site for each name, with the shortest path. Leaves out the services with SERVICE_SITE_CHECK=false. */
export function newSites(
  project: ComposeProject,
  before: readonly HostContainer[],
  after: readonly HostContainer[],
): Site[] {
  const names = new Set(before.flatMap(urlsOf).map(({ hostname }) => hostname))
  const candidates = after
    .flatMap((each) => urlsOf(each).map((url) => ({ url, labels: each.container.Labels })))
    .sort((a, b) => a.url.pathname.length - b.url.pathname.length)
  const sites: Site[] = []
  for (const { url, labels } of candidates) {
    const service = composeIdentity(labels)?.service ?? ''
    const setting = checkSetting({ ...project.services[service]?.environment, ...labels })
    if (names.has(url.hostname) || typedTruth(setting).value === false) continue
    names.add(url.hostname)
    const hasChosenPath = setting.startsWith('/')
    sites.push({ url: hasChosenPath ? new URL(url.origin + setting) : url, service, hasChosenPath })
  }
  return sites.sort((a, b) => a.url.hostname.localeCompare(b.url.hostname))
}

/** A container that has never started does not count, so that the `up` after a failed first `up` checks the site. */
function urlsOf({ container: { State, Labels } }: HostContainer): URL[] {
  if (State === 'created' || !typedTruth(Labels['traefik.enable'] ?? '').value) return []
  return siteUrls(Labels).flatMap((url) => URL.parse(url) ?? [])
}

/** The setting may name a port, as in SERVICE_80_SITE_CHECK. */
function checkSetting(settings: Record<string, string | null>): string {
  const [, value] = Object.entries(settings).findLast(([key]) => /^SERVICE_(\d.*_)?SITE_CHECK$/i.test(key)) ?? []
  return typedText(value ?? '')
}
