/**
 * Deletes the cluster's secrets from a host that leaves. leave.sh and the plugin use these functions, and the callers get the
 * confirmation of a remaining member first. Each function can be repeated. Only root can read the files, so containers do the work.
 */
import { type Command, command, docker } from '../lib/command.ts'
import type { SettingsVersion } from '../lib/questions.ts'
import { linesOf, sha256 } from '../lib/text.ts'
import type { Machine } from './machine.ts'

const image = 'rollcall/registry'
const projectsDirectory = '/var/lib/rollcall-projects'
const recoveryDirectory = `${projectsDirectory}/.recovery`

/** The entries of `.recovery` that hold or describe the user's data and the repositories. Any other entry counts as a secret. */
const dataEntries = [
  'clock.json',
  'counters',
  'downloads',
  'edited-files',
  'held.json',
  'identities',
  'imports',
  'mirror-handovers',
  'mirror-old-data',
  'mirrors',
  'networks',
  'retention',
  'staging',
  'swapping',
  'unpacked',
]
/** A suffix marks a file that the recovery process has set aside or not finished. */
const isSettingsFile = (name: string): boolean => name.startsWith('settings.json')

/** A file with a backup password and the credentials of targets. */
export interface SettingsFile {
  path: string
  /** Undefined if the file is damaged. */
  content: SettingsVersion | undefined
}

/**
 * - `confirmed`: the agent has left, and a remaining server has confirmed that as the leader.
 * - `unconfirmed`: the agent has left without a confirmation, as the last server does.
 * - `none`: the agent has not left, or the host has no data of an agent.
 */
export type Departure = 'confirmed' | 'unconfirmed' | 'none'

export async function departureOf(machine: Machine, project: string): Promise<Departure> {
  const volume = agentVolume(project)
  // Docker would create a missing volume.
  if (!(await machine.run(docker`volume inspect ${volume}`)).ok) return 'none'
  const { text } = await machine.run(inMount(volume, command`cat node.json`))
  if (!/"left": *true/.test(text)) return 'none'
  return /"removalConfirmed": *true/.test(text) ? 'confirmed' : 'unconfirmed'
}

/** Call after Rollcall's containers are gone. Keeps the backup settings, which need a confirmation of their own. */
export async function deleteClusterSecrets(machine: Machine, project: string): Promise<void> {
  const entries = await recoveryEntries(machine)
  await deleteRecoveryEntries(
    machine,
    entries.filter((name) => !dataEntries.includes(name) && !isSettingsFile(name)),
  )
  const volumes = ownVolumesIn(await machine.must('list the volumes', volumeList(project)))
  // The agent's volume has the confirmation, which a repeated run needs.
  const isLast = (volume: string): number => Number(volume === agentVolume(project))
  for (const volume of volumes.toSorted((one, other) => isLast(one) - isLast(other))) {
    if ((await machine.run(docker`volume rm ${volume}`)).ok) continue
    // A container of the user has mounted the volume.
    const removal = command`sh -c 'find . -mindepth 1 ! -path ./node.json -delete && rm -f node.json && sync .'`
    await machine.must(`empty the volume ${volume}`, inMount(volume, removal))
  }
}

export const volumeList = (project: string): Command =>
  docker`volume ls --filter label=com.docker.compose.project=${project} --format '{{.Name}} {{.Label "com.docker.compose.volume"}}'`

/** Another project may have the same name. @param list the output of `volumeList` */
export const ownVolumesIn = (list: string): string[] =>
  list.match(
    /^\S+(?= (registry-data|network-data|host-dns|traefik-acme|(registrator|app|client|network)-credentials)$)/gm,
  ) ?? []

export async function settingsFilesOf(machine: Machine): Promise<SettingsFile[]> {
  const files: SettingsFile[] = []
  for (const name of (await recoveryEntries(machine)).filter(isSettingsFile)) {
    const { text } = await machine.run(inMount(projectsDirectory, command`cat .recovery/${name}`))
    files.push({ path: `${recoveryDirectory}/${name}`, content: versionIn(text) })
  }
  return files
}

/**
 * Deletes the backup settings of which a remaining host has the same or a newer version.
 * @param held the settings of the remaining hosts
 * @returns the paths of the files that stay, because each may be the only copy
 */
export async function deleteBackupSettings(
  machine: Machine,
  files: readonly SettingsFile[],
  held: readonly SettingsVersion[],
): Promise<string[]> {
  const isHeld = ({ content }: SettingsFile): boolean =>
    held.some(({ cluster, version }) => cluster === content?.cluster && version >= content.version)
  const names = files.filter(isHeld).map(({ path }) => path.slice(recoveryDirectory.length + 1))
  // The keys for SFTP are copies from the settings.
  if (names.length > 0) await deleteRecoveryEntries(machine, ['ssh', ...names])
  return files.filter((file) => !isHeld(file)).map(({ path }) => path)
}

/** Settings without the cluster's ID match only settings with the same password. */
function versionIn(text: string): SettingsVersion | undefined {
  try {
    // A login script may print lines first.
    const { cluster, version, password } = JSON.parse(text.slice(text.search(/^\{/m)))
    return typeof version === 'number' ? { cluster: cluster ?? sha256(password), version } : undefined
  } catch {
    return undefined
  }
}

/** Empty after a purge, which deletes the image. */
async function recoveryEntries(machine: Machine): Promise<string[]> {
  // Docker would create a missing directory.
  const hasProjects = (await machine.run(command`ls -d ${projectsDirectory}`)).ok
  if (!hasProjects || !(await machine.run(docker`image inspect ${image}`)).ok) return []
  const list = command`sh -c '[ ! -e .recovery ] || find .recovery/ -mindepth 1 -maxdepth 1'`
  const output = await machine.must(`read ${recoveryDirectory}`, inMount(projectsDirectory, list))
  return linesOf(output).flatMap((line) => /^\.recovery\/+(.+)/.exec(line)?.[1] ?? [])
}

async function deleteRecoveryEntries(machine: Machine, names: readonly string[]): Promise<void> {
  if (names.length === 0) return
  const paths = names.map((name) => `.recovery/${name}`)
  const removal = command`sh -c 'rm -rf --one-file-system "$@" && sync .recovery' sh ${paths}`
  await machine.must(`delete the secrets in ${recoveryDirectory}`, inMount(projectsDirectory, removal))
}

const agentVolume = (project: string): string => `${project}_registry-data`

/** Runs a program as root in a volume or directory. Docker keeps no log of the output. */
const inMount = (source: string, program: Command): Command =>
  docker`run --rm --pull never --network none --user 0 --userns host --no-healthcheck --log-driver none
    --security-opt label=disable -v ${source}:/work -w /work --entrypoint env ${image} ${program}`
