/** The data directory of an agent: is there room, and may the agent write everything in it? */
import { accessSync, constants, existsSync, readdirSync, statSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join, resolve } from 'node:path'
import { configure } from '../../config/configure.ts'
import { readableText } from '../../config/readable-text.ts'
import { diskSpace } from '../../daemon/disk-space.ts'
import { plainText } from '../../diagnosis/plain-text.ts'
import { diskProblems } from '../../diagnosis/problems/disk-problems.ts'
import { configSource } from './expected-config.ts'
import { type DoctorContext, type Finding, ok, skipped } from './finding.ts'
import { systemIn } from './local-agents.ts'

interface DataFolder {
  path: string
  /** The user as whom the agent runs. */
  user: string
  /** The folder itself or something in it, where that user may not write. */
  barred: string | undefined
  /** The uid of the owner of `barred`; -1 without one. */
  owner: number
}

/** The data directory; undefined if its place is unknown, or it does not exist yet. */
export async function dataFolderOf(context: DoctorContext): Promise<string | undefined> {
  const source = await configSource(context)
  if (source === undefined) return undefined
  const configured = configure(source.words, systemIn(source.folder), false)
  const { dataDir } = 'config' in configured ? configured.config : {}
  const path = dataDir === undefined ? undefined : resolve(source.folder, dataDir)
  return path !== undefined && existsSync(path) ? path : undefined
}

/** Findings about the disk, in the words of the agent, which looks every half a minute. */
export async function diskFindings(agent: string, path: string): Promise<Finding[]> {
  const space = await diskSpace(path)
  return diskProblems(agent, { disk: () => space }).map(({ tone, title, detail, next }) => ({
    status: tone === 'bad' ? 'error' : 'warning',
    text: plainText(title),
    advice: plainText(detail),
    command: next.command ?? '',
  }))
}

/** Findings about the ownership of the files, for an agent that does not run. */
export async function ownerFindings(context: DoctorContext): Promise<Finding[]> {
  // A running agent may have another user than this program, and would not run if it could not write.
  const { kind } = await context.agent
  if (kind === 'guarded' || kind === 'unserved' || (await configSource(context))?.isRunning)
    return [skipped('the agent is running, but did not report on its host')]
  const path = await dataFolderOf(context)
  if (path === undefined) return [skipped('the agent is not running and has no data directory yet')]
  const { uid, username } = userInfo()
  const service = uid === 0 ? serviceUser() : undefined
  const barred = [path, ...entriesOf(path)].find((each) =>
    service === undefined ? !isWritable(each) : statSync(each).uid !== service.uid,
  )
  return judgeOwner({
    path,
    user: service?.name ?? username,
    barred,
    owner: barred === undefined ? -1 : statSync(barred).uid,
  })
}

export function judgeOwner({ path, user, barred, owner }: DataFolder): Finding[] {
  if (barred === undefined) return [ok(`${user} can write to the data directory ${path}`)]
  // A root without capabilities, as in a container: the agent runs as the owner, and would lose its data to root.
  if (user === 'root' && owner !== 0) {
    return [skipped(`${barred} can only be inspected by its owner, user ${owner}; use docker exec -u ${owner} …`)]
  }
  return [
    {
      status: 'error',
      text: `${user} cannot write to ${barred === path ? 'the data directory' : 'part of the data directory:'} ${barred}, which is owned by user ${owner}`,
      advice: 'If this user starts the agent, the agent will exit immediately. Run this command as root:',
      command: `chown -R ${user}: ${path}`,
    },
  ]
}

function entriesOf(path: string): string[] {
  try {
    // Sockets belong to a running agent.
    return readdirSync(path, { withFileTypes: true }).flatMap((entry) =>
      entry.isSocket() ? [] : [join(path, entry.name)],
    )
  } catch {
    return []
  }
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** The user of the Debian package's unit, if that is installed. */
function serviceUser(): { name: string; uid: number } | undefined {
  const unit = ['/etc', '/usr/lib', '/lib']
    .map((folder) => readableText(`${folder}/systemd/system/rollcall.service`))
    .find((text) => text !== '')
  const name = /^User=(\S+)/m.exec(unit ?? '')?.[1]
  const [, uid] = new RegExp(`^${name}:[^:]*:(\\d+):`, 'm').exec(readableText('/etc/passwd')) ?? []
  return name === undefined || uid === undefined ? undefined : { name, uid: Number(uid) }
}
