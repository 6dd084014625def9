/** Decides which version of an image name a project runs. docs/reference/images.md has the rule. Pure. */
import type { Host } from 'rollcall-core/engine/hosts'
import { union } from 'rollcall-core/model/lists'
import type { ImageRecord } from '../../store/image-records.ts'
import type { ImageUse } from './image-uses.ts'
import { digestsOf, type ImageDetails, isSameVersion, shortIdOf, type Version, versionOf } from './versions.ts'

/** For each host and name. Without a cleanup, the list would grow with each build. */
const broughtIdsMax = 200

export interface HostImage {
  host: Host
  value: ImageDetails
}

/** All that is known about one name. */
export interface ImageFacts {
  name: string
  record: ImageRecord
  /** The connected host comes first. */
  reachable: Host[]
  /** The images that have the name. */
  tagged: HostImage[]
  /** The images that have lost the name, and that a container or a spare tag keeps. */
  untagged: HostImage[]
  /** The containers of all projects, newest first. */
  uses: ImageUse[]
}

export interface ImageScope {
  /** '' if there is no project, or if the project is unknown. */
  project: string
  /** The hosts that are planned for the containers. */
  hosts?: readonly string[]
}

export interface VersionChoice {
  version: Version
  /** Empty if no reachable host has the version any more. */
  sources: HostImage[]
}

export function chooseVersion(facts: ImageFacts, { project, hosts = [] }: ImageScope): VersionChoice {
  const own = projectVersion(facts, project)
  if (own !== undefined) return choiceOf(facts, own)
  const planned = facts.tagged.filter(({ host }) => hosts.includes(host.name))
  const adopted = facts.record.projects.filter(({ isAdopted }) => isAdopted).map(({ name }) => name)
  const shared = sharedVersion(facts)
  const others = (project === '' ? union(adopted, projectsIn(facts)) : adopted).map((name) =>
    projectVersion(facts, name),
  )
  const choices = [shared ?? newestOf(planned), ...others].flatMap((each) => (each ? [choiceOf(facts, each)] : []))
  return (
    choices.find(({ sources }) => sources.length > 0) ?? choices[0] ?? choiceOf(facts, newestOf(facts.tagged) ?? [])
  )
}

export function choiceOf({ tagged, untagged }: ImageFacts, wanted: Version): VersionChoice {
  const matching = (version: Version): HostImage[] =>
    [...tagged, ...untagged].filter(({ value }) => isSameVersion(versionOf(value), version))
  const digestsIn = (images: HostImage[]): Version => union(...images.map(({ value }) => versionOf(value)))
  // A copy has no digest, so it matches the variant for another architecture only through its source.
  const sources = matching(digestsIn(matching(digestsIn(matching(wanted).slice(0, 1)))))
  return { version: union(wanted, digestsIn(sources)), sources }
}

/** The record after all changes that were made directly on the hosts. */
export function currentRecord(facts: ImageFacts): ImageRecord {
  const { record, reachable } = facts
  const isLost = (host: string): boolean => !reachable.some(({ name }) => name === host)
  const projects = projectsIn(facts).flatMap((name) => {
    const entry = entryOf(record.projects, name)
    const version = projectVersion(facts, name)
    const uses = facts.uses.filter(({ project }) => project === name)
    const lost = entry?.hosts.filter(isLost) ?? []
    if (version === undefined || (!entry?.isAdopted && uses.length + lost.length === 0)) return []
    const running = union(...uses.map((use) => use.version), lost.length > 0 ? entry?.running : [])
    return [{ isAdopted: false, ...entry, name, version, running, hosts: union(hostsOf(facts, name), lost) }]
  })
  const hosts = reachable.map((host): ImageRecord['hosts'][number] => {
    const { provided, brought, isArriving, ...entry } = entryOf(record.hosts, host.name) ?? {
      name: host.name,
      seen: [],
    }
    const tagged = facts.tagged.filter((image) => image.host === host)
    const seen = newestOf(tagged) ?? []
    const broughtIds = union(
      entry.broughtIds,
      tagged.map(({ value }) => shortIdOf(value)),
    ).slice(-broughtIdsMax)
    if (isSameVersion(seen, provided)) return { ...entry, seen, provided, ...(brought && { brought, broughtIds }) }
    return { ...entry, seen, ...(isArriving && { provided, isArriving, ...(brought && { brought }) }) }
  })
  hosts.push(...record.hosts.filter(({ name }) => isLost(name)))
  return {
    ...record,
    version: sharedVersion(facts),
    projects,
    hosts: hosts.sort((a, b) => a.name.localeCompare(b.name)),
  }
}

export const entryOf = <T extends { name: string }>(entries: T[], name: string): T | undefined =>
  entries.find((entry) => entry.name === name)

/** The hosts that run the image for the project, or that ran it last. */
export function hostsOf({ uses, record }: ImageFacts, project: string): string[] {
  const hosts = union(uses.flatMap((use) => (use.project === project ? [use.host.name] : [])))
  return hosts.length > 0 ? hosts : (entryOf(record.projects, project)?.hosts ?? [])
}

/** Plain Compose does not read Rollcall's records, so its next `up` runs the image that has the tag on the host. */
export const isUsedByPlainCompose = ({ record, uses }: ImageFacts, host: Host, ownProject: string): boolean =>
  uses.some(
    (use) => use.host === host && use.project !== ownProject && !entryOf(record.projects, use.project)?.isAdopted,
  )

const projectsIn = ({ record, uses }: ImageFacts): string[] =>
  union([...record.projects.map(({ name }) => name), ...uses.map(({ project }) => project)])

/** Undefined if the project has never used the name. */
function projectVersion(facts: ImageFacts, project: string): Version | undefined {
  const entry = entryOf(facts.record.projects, project)
  const uses = facts.uses.filter((use) => use.project === project && use.version.length > 0)
  const hosts = hostsOf(facts, project)
  if (entry === undefined) {
    // As with plain Compose, a pull on the project's host takes effect.
    const pending = facts.tagged.filter(
      (image) =>
        hosts.includes(image.host.name) &&
        !isProvided(facts, image) &&
        !uses.some(({ version }) => isSameVersion(version, versionOf(image.value))),
    )
    return newestOf(pending) ?? uses[0]?.version
  }
  const known = union(choiceOf(facts, entry.version).version, entry.running)
  const replaced = uses.find(({ version }) => !isSameVersion(version, known))
  return directChange(facts, entry.version, hosts, entry.running) ?? replaced?.version ?? entry.version
}

function sharedVersion(facts: ImageFacts): Version | undefined {
  const { version, projects } = facts.record
  const hosts = projects.flatMap((entry) => (isSameVersion(entry.version, version) ? hostsOf(facts, entry.name) : []))
  return version && (directChange(facts, version, hosts) ?? version)
}

/** The version that has got the name without the plugin: on one of the hosts, or by a build or load on the connected host. */
function directChange(
  facts: ImageFacts,
  recorded: Version,
  hosts: readonly string[],
  running: Version = [],
): Version | undefined {
  const changes = facts.tagged.filter((image) => {
    const seen = entryOf(facts.record.hosts, image.host.name)?.seen
    if (seen === undefined || isSameVersion(seen, versionOf(image.value)) || isProvided(facts, image)) return false
    if (hosts.includes(image.host.name)) return true
    const hadRecorded = isSameVersion(seen, recorded)
    const isGone = choiceOf(facts, recorded).sources.length === 0
    // The only host with a pending update has withdrawn the update.
    if (hadRecorded && isGone && isSameVersion(running, versionOf(image.value))) return true
    return image.host === facts.reachable[0] && (hadRecorded || isGone) && digestsOf(image.value).length === 0
  })
  return newestOf(changes)
}

export const isProvided = ({ record }: ImageFacts, { host, value }: HostImage): boolean =>
  isSameVersion(entryOf(record.hosts, host.name)?.provided, versionOf(value))

export const isBrought = ({ record }: ImageFacts, { host, value }: HostImage): boolean =>
  isSameVersion(entryOf(record.hosts, host.name)?.brought, versionOf(value))

/** The hosts that have the name from elsewhere. The name stays theirs, even if the plugin gives the name a newer version. */
export const hostsWithOwnImage = (facts: ImageFacts): Host[] =>
  facts.tagged.flatMap((image) => (isBrought(facts, image) ? [] : image.host))

/** Breaks a tie in the same way for every user. */
function newestOf(images: readonly HostImage[]): Version | undefined {
  const time = ({ value }: HostImage): number => Date.parse(value.Created ?? '') || 0
  const [newest] = images.toSorted((a, b) => time(b) - time(a) || a.host.name.localeCompare(b.host.name))
  return newest && versionOf(newest.value)
}
