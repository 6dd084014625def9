/** Hashes that change whenever mounted files change, on this machine or on a host. Reads no content, and starts no container. */
import { createHash } from 'node:crypto'
import { lstatSync, readdirSync, statSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { isNeverData } from 'registry/data-paths'
import type { Host } from 'rollcall-core/engine/hosts'
import { isWithin, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { directoryOf } from 'rollcall-core/model/host-paths'
import { composeIdentity, isRollcallService } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { stampOf } from 'rollcall-core/protocol/file-sync'

const entriesMax = 100_000
const timeout = 5000
/** In milliseconds, on file systems such as FAT. */
const coarseResolution = 2000

/** The arguments are the project's directory or nothing, the number of read-only paths, those paths, and the writable paths. */
const script = `set -eo pipefail
stamp=$({
  [ -z "$1" ] || find "$1" -maxdepth 0 -printf '%C@\\0' || exit
  [ "$2" = 0 ] || find "\${@:3:$2}" -printf '%p %i %s %C@\\0' || exit
  shift $(($2 + 2))
  [ $# = 0 ] || find -H "$@" -maxdepth 0 -printf '%p %i %y %U %G %m\\0'
} | sha256sum)
echo "stamp $stamp"`

/** Undefined if a change could go unnoticed. */
export function localStampOf(sources: readonly string[]): string | undefined {
  const hash = createHash('sha256')
  const paths = sources.map(toBytes)
  for (const [at, path] of paths.entries()) {
    try {
      const stats = (at < sources.length ? statSync : lstatSync)(toBuffer(path), { bigint: true })
      const isCoarse = stats.ctimeNs % 10_000_000n === 0n
      if (paths.length > entriesMax || (isCoarse && Date.now() - Number(stats.ctimeMs) < coarseResolution))
        return undefined
      hash.update(`${path} ${stampOf(stats)}\0`)
      if (stats.isDirectory()) for (const name of readdirSync(toBuffer(path), 'latin1')) paths.push(`${path}/${name}`)
    } catch (error) {
      hash.update(`${path} ${(error as NodeJS.ErrnoException).code}\0`)
    }
  }
  return hash.digest('hex')
}

/**
 * Covers the read-only copies, each synchronization, and the existence, owner and mode of writable paths. Rollcall's starter has the host's files mounted.
 * @param containers all containers of the host
 * @returns undefined if the starter cannot tell, or if a path is missing
 */
export async function hostStampOf(
  { engine }: Host,
  project: string,
  containers: readonly ContainerSummary[],
): Promise<string | undefined> {
  const directory = directoryOf(project)
  const binds = containers
    .flatMap(({ Labels, Mounts }) => (composeIdentity(Labels)?.project === project && Mounts) || [])
    .filter(({ Type, Source, RW }) => Type === 'bind' && (isWithin(Source, directory) || (RW && !isNeverData(Source))))
  if (binds.length === 0) return 'no mounts'
  const starter = containers.find(
    ({ Labels, State }) =>
      State === 'running' && isRollcallService(Labels) && composeIdentity(Labels)?.service === 'starter',
  )
  if (starter === undefined) return undefined
  const pathsOf = (isWritable: boolean): string[] =>
    union(binds.flatMap(({ Source, RW }) => (RW === isWritable ? `/host${Source}` : []))).sort()
  const copies = binds.some(({ Source }) => isWithin(Source, directory)) ? `/host${directory}` : ''
  const Cmd = [
    'timeout',
    '-sKILL',
    `${timeout / 1000}`,
    'bash',
    '-c',
    script,
    'stamp',
    copies,
    `${pathsOf(false).length}`,
    ...pathsOf(false),
    ...pathsOf(true),
  ]
  try {
    const { Id } = await engine.call<{ Id: string }>('POST', `/containers/${starter.Id}/exec`, {
      Cmd,
      AttachStdout: true,
    })
    const output = await engine.stream({
      method: 'POST',
      path: `/exec/${Id}/start`,
      body: {},
      signal: AbortSignal.timeout(timeout),
    })
    return /stamp ([0-9a-f]{64})/.exec(await text(output))?.[1]
  } catch {
    return undefined
  }
}
