/**
 * Which build each agent of this datacenter runs, which level (`format-versions.ts`) it knows, and which agents keep the cluster
 * from a higher one. An agent announces build and level in its gossip tags.
 */
import { type FormatVersion, firstFormat, minimumFormat } from '../../format-versions.ts'
import type { Member } from '../../model.ts'
import type { Configuration } from '../../raft/message.ts'
import type { AgentFormat } from '../agent-api.ts'
import { withoutStaleNames } from '../members/stale-names.ts'

/** The gossip tags of an agent that knows this level. */
export function levelTags(build: string, level: FormatVersion): Record<string, string> {
  return { rollcall: build, level: String(level) }
}

/** The highest level that an agent knows. */
export function knownFormat({ level }: Member['tags']): FormatVersion {
  const known = Number(level)
  return Number.isSafeInteger(known) && known > 0 ? known : firstFormat
}

function buildOf(tags: Member['tags']): Pick<AgentFormat, 'build' | 'level'> {
  return { build: tags.rollcall ?? '', level: knownFormat(tags) }
}

const buildText = (build: string): string => (build === '' ? 'an unknown version' : `Rollcall ${build}`)

/** Every agent that applies the log, or may do so again: all members that have not left, and servers that gossip does not know. */
export function agentFormats(members: readonly Member[], { servers }: Pick<Configuration, 'servers'>): AgentFormat[] {
  const present = withoutStaleNames(members).filter(({ status }) => status !== 'left')
  const ids = new Set(present.map(({ tags }) => tags.id))
  return [
    ...present.map(({ name, status, tags }) => ({
      name,
      status,
      server: tags.role === 'consul',
      ...buildOf(tags),
    })),
    ...servers
      .filter(({ id }) => !ids.has(id))
      .map(({ address }) => ({ name: address, status: 'none' as const, server: true, build: '', level: firstFormat })),
  ]
}

/** The highest level that all of these agents know. */
export function commonFormat(agents: readonly AgentFormat[]): FormatVersion {
  return Math.min(...agents.map(({ level }) => level))
}

/** The running servers that would halt at `minimumFormat`. An agent that is away, or is no server, is refused until its upgrade. */
export function outdatedServers(agents: readonly AgentFormat[]): AgentFormat[] {
  const isRunning = ({ status }: AgentFormat) => status === 'alive' || status === 'suspect'
  return agents.filter((agent) => agent.server && isRunning(agent) && agent.level < minimumFormat)
}

/** Why this agent keeps the cluster from `level`, and what helps; undefined when it does not. */
export function blocker({ name, status, build, level: known }: AgentFormat, level: FormatVersion): string | undefined {
  if (status === 'none')
    return `server ${name} is not a cluster member: start it, or remove it from the Raft configuration`
  if (known < level)
    return `${name} runs ${buildText(build)}, which supports only level ${known}: upgrade it, or remove it with "force-leave"`
  if (status === 'failed') return `${name} has failed: start it, or remove it with "force-leave"`
  return undefined
}

/**
 * Why an agent must not join: it could not read what the others write. Each side logs it.
 * @param level the level of the cluster
 */
export function formatRefusal(
  name: string,
  tags: Member['tags'],
  level: FormatVersion,
  build: string,
): string | undefined {
  const { build: theirs, level: known } = buildOf(tags)
  if (known >= level) return undefined
  return `"${name}" runs ${buildText(theirs)} (data format level ${known}), but the cluster is at level ${level}; upgrade it to ${build}`
}
