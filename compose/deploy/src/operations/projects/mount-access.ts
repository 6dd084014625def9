/**
 * Warns of copied files that a container's user cannot use. Docker Desktop hides the owners of mounted files, but the hosts do not.
 * Looks at the deployed containers, so that the image's user counts, and so does an owner that someone has set on the host.
 */
import { posix } from 'node:path'
import { oneLine } from 'registry/one-line'
import { shellWord } from 'registry/shell-word'
import { containerRootOf } from 'rollcall-core/engine/container-root'
import { type ContainerOnHost, type Host, inspect } from 'rollcall-core/engine/hosts'
import { FileGroups } from 'rollcall-core/files/file-groups'
import { ownerOnHost } from 'rollcall-core/files/local-files'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { union } from 'rollcall-core/model/lists'
import { mountsOf, type ProjectMount, projectMountsOf } from 'rollcall-core/model/placement/project-data'
import type { Owner } from 'rollcall-core/protocol/file-sync'
import { type ContainerUser, hasAccess, resolveUser, startsAsRoot } from '../../model/file-access.ts'
import { localStats } from '../../resources/files/checkout.ts'
import { type ContainerFile, listContainerFiles, readContainerFile } from '../../resources/files/container-files.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectModel } from './project-planner.ts'
import { containersOf, type ProjectState } from './project-state.ts'

/** A mount of one container. */
interface CopiedMount extends ProjectMount {
  service: string
  host: Host
  /** The host's user and group that the container sees as root. */
  root: Owner
  /** The path on the host. */
  source: string
  /** The path in the container. */
  target: string
  isWritable: boolean
}

const writtenName = /^(uploads?|media|storage|logs?|cache|te?mp|acme\.json|.*\.(db|sqlite3?|log))$/i
const certificateName = /^[^/]+\.(pem|crt)$/

/** Call when the containers have been observed. Never fails: a container that cannot be examined causes no warning. */
export async function mountAccessWarnings(
  { hosts }: Pick<Resources, 'hosts'>,
  state: ProjectState,
  model: ProjectModel & { services: string[] },
): Promise<string[]> {
  const checks = model.services.flatMap((service) =>
    hosts.all.flatMap((host) => {
      // The replicas on one host have the same user and the same files.
      const id = containersOf(state, service).find((each) => each.host === host.name)?.container.Id
      return id === undefined ? [] : containerWarnings(state, model, service, { host, id }).catch(() => [])
    }),
  )
  return union(...(await Promise.all(checks))).map(oneLine)
}

async function containerWarnings(
  state: ProjectState,
  model: ProjectModel,
  service: string,
  container: ContainerOnHost,
): Promise<string[]> {
  const { host } = container
  const declared = projectMountsOf(model.project, model.directory, service)
  if (declared.length === 0) return []
  const details = await inspect(container)
  // Such an image usually changes the owner of its data, before it changes to another user.
  if (startsAsRoot(details.Config.User ?? '')) return []
  const user = await userOf(container, details)
  if (user === undefined) return []
  const root = details.HostConfig.UsernsMode === 'host' ? { uid: 0, gid: 0 } : await containerRootOf(host)
  const place = { project: state.name, adoptedDirectory: state.record.adoptedDirectories[host.name] }
  const warnings: string[] = []
  for (const { Source: source = '', Destination: target, RW: isWritable } of details.Mounts ?? []) {
    const mount = declared.find((each) => pathOnHost(place, each) === source)
    if (mount === undefined) continue
    const files = await listContainerFiles(container, target, root)
    const warning = mountWarning(model, { ...mount, service, host, root, source, target, isWritable }, user, files)
    if (warning !== undefined) warnings.push(warning)
  }
  return warnings
}

async function userOf(
  container: ContainerOnHost,
  { Config, HostConfig }: ContainerDetails,
): Promise<ContainerUser | undefined> {
  const [passwdFile, groupFile] = await Promise.all([
    readContainerFile(container, '/etc/passwd'),
    readContainerFile(container, '/etc/group'),
  ])
  return resolveUser({ user: Config.User ?? '', addedGroups: HostConfig.GroupAdd ?? [], passwdFile, groupFile })
}

function mountWarning(
  model: ProjectModel,
  mount: CopiedMount,
  user: ContainerUser,
  files: readonly ContainerFile[],
): string | undefined {
  const top = files.find(({ path }) => path === '')
  if (top === undefined || belongsToAnotherService(model, mount, top)) return undefined
  const { service, host } = mount
  const describe = (file: ContainerFile, action: string): string =>
    `${service} runs as user ${user.uid} and cannot ${action} ${shownPath(posix.join(mount.path, file.path))}, which has the owner ${file.uid}:${file.gid} and the mode ${file.mode.toString(8)} on ${host.name}.`
  if (mount.isWritable && isMeantForWriting(mount, files)) {
    if (hasAccess(user, top, 'write')) return undefined
    const { uid, gid } = ownerOnHost({ uid: user.uid, gid: user.groups[0] ?? 0 }, mount.root)
    return `${describe(top, 'write to')} Run "sudo chown -R ${uid}:${gid} ${shellWord(mount.source)}" on ${host.name}, and restart ${service}. If ${service} only reads the path, mount the path with :ro.`
  }
  const localPathOf = (file: ContainerFile): string => posix.resolve(model.directory, mount.path, file.path)
  // A program needs neither hidden files, nor all files of the project directory, nor all that containers have written.
  const needed = mount.path === '.' ? [top] : files.filter(({ path }) => !/(^|\/)\./.test(path))
  const unreadable = needed.find((file) => !hasAccess(user, file, 'read') && localStats(localPathOf(file)))
  if (unreadable === undefined) return undefined
  const local = shellWord(localPathOf(unreadable))
  const bits = user.uid === unreadable.uid ? 'u' : user.groups.includes(unreadable.gid) ? 'g' : 'o'
  const command = unreadable.isDirectory ? `chmod -R ${bits}+rX ${local}` : `chmod ${bits}+r ${local}`
  return `${describe(unreadable, 'read')} Run "${command}" on this machine, run "up" again, and restart ${service}.`
}

/** Many projects mount code and settings without `:ro`, so only names and content tell whether a container writes there. */
function isMeantForWriting(mount: CopiedMount, files: readonly ContainerFile[]): boolean {
  if (mount.path === '.') return false
  if ([mount.path, mount.target].some((path) => writtenName.test(posix.basename(path)))) return true
  if (files.some(({ path }) => certificateName.test(path))) return false
  const pathOf = (file: ContainerFile): string => posix.join(mount.source, file.path)
  const directories = new Set(files.filter(({ isDirectory }) => isDirectory).map(pathOf))
  const groups = new FileGroups(
    [{ path: mount.source, isData: true, isProject: false }],
    files.map(pathOf),
    directories,
  )
  return groups.groupOf(mount.source) !== undefined
}

/** A container has changed the owner of a shared mount. Another owner would lock that container out. */
function belongsToAnotherService(
  { project, directory }: ProjectModel,
  mount: CopiedMount,
  top: ContainerFile,
): boolean {
  const source = posix.resolve(directory, mount.path)
  const hasOtherWriter = mountsOf(project, directory).some(
    (other) => other.source === source && other.isWritable && other.service !== mount.service,
  )
  return hasOtherWriter && top.uid !== 0 && top.uid !== Number(localStats(source)?.uid)
}

const shownPath = (path: string): string => (path.startsWith('..') || path === '.' ? path : `./${path}`)
