/** `docker rollcall backup target`: lists, adds, changes and removes the places that get backups besides another host. */
import { readFileSync } from 'node:fs'
import { print } from 'registrator/print'
import type { Host } from 'rollcall-core/engine/hosts'
import { intervalAdvice, intervalIn, intervalText } from 'rollcall-core/model/backups/backup-policy'
import {
  addedTargets,
  type BackupSettings,
  type FurtherTarget,
  readableTargets,
} from 'rollcall-core/model/backups/recovery-plan'
import { directoriesOf, presentDirectoryOf } from 'rollcall-core/model/backups/target-directories'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf } from 'rollcall-core/model/lists'
import { changeSettings, readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import { type RecoveryHosts, unableHost } from '../../resources/backups/recovery-hosts.ts'
import { withPasswords } from '../../resources/backups/target-passwords.ts'
import { forgetRemovedTargets } from '../../resources/backups/test-results.ts'
import type { Resources } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'

const s3Variables = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_DEFAULT_REGION']

type TargetOptions = Pick<FurtherTarget, 'isAppendOnly' | 'interval'>
type Credentials = Pick<FurtherTarget, 'environment' | 'ssh'>

interface TargetRequest {
  url: string
  /** Undefined keeps the credentials of a known target. */
  credentials: Credentials | undefined
  options: TargetOptions
  isReadOnly: boolean
}

export async function backupTarget(resources: Resources, recovery: RecoveryHosts, args: string[]): Promise<number> {
  const { hosts, log } = resources
  const { operands, flags, values } = parseOperands(
    'backup',
    args,
    ['remove', 'read-only', 'append-only'],
    ['identity', 'interval'],
  )
  const url = operands[0]
    ?.trim()
    .replace(/\/+$/, '')
    .replace(/^(s3|sftp):/i, (scheme) => scheme.toLowerCase())
  if (operands.length > 1 || (url === undefined && args.length > 0))
    throw new UsageError('backup target accepts one URL')
  if (url === undefined) return listTargets(resources, recovery)
  const options = optionsOf(flags, values.interval)
  const isReadOnly = flags.has('read-only')
  const outcome = flags.has('remove')
    ? await removeTarget(resources, recovery, url)
    : await setTarget(resources, recovery, {
        url,
        options,
        isReadOnly,
        credentials: credentialsFor(url, values.identity),
      })
  for (const { name } of hosts.all.filter((host) => hosts.failureOf(host)))
    log(`Warning: ${name} is unreachable. When it is back, run "docker rollcall backup now" for its projects.`)
  print(outcome)
  return 0
}

async function listTargets(resources: Resources, recovery: RecoveryHosts): Promise<number> {
  const { targets = [], readOnlyTargets = [] } =
    (await readSettings(recovery, await settingsVersion(resources, 'stale'))) ?? {}
  for (const { url, isAppendOnly, interval } of targets) {
    const notes = [isAppendOnly && 'append-only', interval && `interval ${intervalText(interval)}`].filter(Boolean)
    print(notes.length > 0 ? `${url} (${notes.join(', ')})` : url)
  }
  for (const target of readOnlyTargets) print(`${target.url} (read-only)`)
  if (targets.length + readOnlyTargets.length === 0)
    resources.log('There is no further target. Each backup goes only to another host.')
  return 0
}

/** @returns the message for the user */
async function removeTarget(resources: Resources, recovery: RecoveryHosts, url: string): Promise<string> {
  if ((await recovery.capable()).length === 0) throw new Refusal(unableHost('each host'))
  const remaining = await changeSettings(resources, recovery, (settings) => {
    const urls = addedTargets(settings).map((each) => each.url)
    if (takeTarget(settings, url) === undefined)
      throw new PluginError(404, `there is no target ${JSON.stringify(url)}. Targets: ${urls.join(', ') || 'none'}`)
  })
  await forgetRemovedTargets(
    resources,
    readableTargets(remaining).map((each) => each.url),
  )
  return `No more backups go to ${url}. Its backups were not deleted.`
}

/** Adds the target, or replaces all of its options. @returns the message for the user */
async function setTarget(resources: Resources, recovery: RecoveryHosts, request: TargetRequest): Promise<string> {
  const { log } = resources
  const { url, credentials, options, isReadOnly } = request
  const [tester] = await recovery.capable()
  if (tester === undefined) throw new Refusal(unableHost('each host'))
  let isNew = true
  await changeSettings(resources, recovery, async (settings) => {
    const { readOnlyTargets = [] } = settings
    const former = takeTarget(settings, url)
    isNew = former === undefined || readOnlyTargets.includes(former)
    const { environment, ssh } = credentials ?? former ?? refuseWithoutCredentials(url)
    const access = { url: former?.url ?? url, environment, ...(ssh && { ssh }), ...options }
    const target = await withPasswords(resources, recovery, { access, former, settings, isReadOnly, tester }).catch(
      (error) => Promise.reject(unusableTarget(error)),
    )
    const knownHosts = await testAccess(resources, recovery, tester, presentDirectoryOf(target), isReadOnly)
    if (credentials?.ssh) {
      target.ssh = { ...credentials.ssh, knownHosts }
      log(`The hosts will accept only this key of the server: ${knownHosts.trim()}`)
    }
    if (!isReadOnly)
      await recovery.call(tester, 'testLocks', presentDirectoryOf(target)).catch((error) => {
        if (options.isAppendOnly) throw unusableTarget(error)
        log(`Warning: ${messageOf(error)}.`)
      })
    for (const change of former ? changesOf(former, target) : []) log(change)
    if (isReadOnly) settings.readOnlyTargets = [...(settings.readOnlyTargets ?? []), target]
    else settings.targets.push(target)
  })
  if (isReadOnly) return `The backups at ${url} can now be restored. This cluster writes nothing there.`
  return [descriptionOf(url, options), ...(isNew ? await firstBackupsText(resources) : [])].join('\n')
}

/** The hosts start these backups when they get the settings. */
async function firstBackupsText({ records }: Resources): Promise<string[]> {
  const projects = [...(await records.projects())].flatMap(([name, { backups }]) => (backups ? name : []))
  if (projects.length === 0) return []
  return [
    `The hosts now start a first backup of ${listOf(projects)} to this target. Earlier backups are not copied there. To see when the backups have arrived, run "docker rollcall status".`,
  ]
}

/** @returns the server's keys, for SFTP */
async function testAccess(
  { log }: Resources,
  recovery: RecoveryHosts,
  tester: Host,
  target: FurtherTarget,
  isReadOnly: boolean,
): Promise<string> {
  try {
    if (!isReadOnly) return await recovery.call(tester, 'testTarget', target)
    const { knownHosts, count } = await recovery.call(tester, 'testReadOnlyTarget', target)
    if (count === 0)
      log(
        `Warning: ${target.url} lists no backups. Check the URL. To find backups that are missing from the target's index, name their service in "backup ls" and "restore".`,
      )
    return knownHosts
  } catch (error) {
    const advice =
      ' If the target contains backups from a previous cluster, set ROLLCALL_BACKUP_PASSWORD to their password.'
    throw unusableTarget(error, advice)
  }
}

const unusableTarget = (cause: unknown, advice = ''): Refusal =>
  new Refusal(`cannot use the target: ${messageOf(cause).replace(/\.$/, '')}. Nothing was changed.${advice}`)

/** Removes the target from the settings. @param url may be that of a directory of the target, as in `backup ls` */
function takeTarget(settings: BackupSettings, url: string): FurtherTarget | undefined {
  const target = addedTargets(settings).find((each) => [each, ...directoriesOf(each)].some((one) => one.url === url))
  settings.targets = settings.targets.filter((each) => each !== target)
  settings.readOnlyTargets = settings.readOnlyTargets?.filter((each) => each !== target)
  return target
}

/** The changes that the user may not have intended. The shell may have a key with more rights, for example. */
function changesOf(former: FurtherTarget, target: FurtherTarget): string[] {
  const keyId = target.environment.AWS_ACCESS_KEY_ID
  return [
    keyId !== former.environment.AWS_ACCESS_KEY_ID &&
      'The hosts now use the access key in AWS_ACCESS_KEY_ID, instead of their former key.',
    former.isAppendOnly &&
      !target.isAppendOnly &&
      'The target is no longer append-only. To undo that, repeat the command with --append-only.',
    former.interval && !target.interval && `The target no longer has the interval ${intervalText(former.interval)}.`,
  ].flatMap((text) => text || [])
}

function descriptionOf(url: string, { isAppendOnly, interval }: TargetOptions): string {
  const schedule = interval
    ? `A backup now also goes to ${url} every ${intervalText(interval)}. A service with a longer interval, or with no other place for its backups, keeps its own interval.`
    : `All new backups also go to ${url}.`
  return isAppendOnly ? `${schedule} The hosts delete no backup there, so the target keeps growing.` : schedule
}

function optionsOf(flags: ReadonlySet<string>, intervalValue: string | undefined): TargetOptions {
  const isAppendOnly = flags.has('append-only')
  const other = ['remove', 'read-only'].find((name) => flags.has(name))
  if (other && (isAppendOnly || intervalValue !== undefined))
    throw new UsageError(`--${isAppendOnly ? 'append-only' : 'interval'} cannot be combined with --${other}`)
  const interval = intervalValue === undefined ? 0 : intervalIn(intervalValue)
  if (interval === undefined) throw new UsageError(`--interval is ${JSON.stringify(intervalValue)}; ${intervalAdvice}`)
  return { ...(isAppendOnly && { isAppendOnly }), ...(interval > 0 && { interval }) }
}

/** Also checks the URL. Undefined if the user has given no credentials. */
function credentialsFor(url: string, identityFile: string | undefined): Credentials | undefined {
  // The URL appears in the catalog.
  if (/^\w+:(\/\/|https?:\/\/)?[^/@]*:[^/@]*@/.test(url) || /^s3:[^?]*[?@]/.test(url))
    throw new UsageError(
      'the URL of a target must not contain credentials. For S3, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For SFTP, use --identity',
    )
  if (/^s3:(https?:\/\/)?[^/\s]+\/[^/\s]\S*$/.test(url)) {
    if (identityFile !== undefined) throw new UsageError('--identity applies only to SFTP')
    const environment = Object.fromEntries(
      s3Variables.flatMap((name) => (process.env[name]?.trim() ? [[name, process.env[name].trim()]] : [])),
    )
    const missing = s3Variables.slice(0, 2).filter((name) => !(name in environment))
    if (missing.length === 1) throw missingVariable(missing[0] as string)
    return missing.length === 0 ? { environment } : undefined
  }
  if (!/^sftp:(\/\/\w[^/@\s]*@[^/\s]+\/|\w[^/@:\s]*@[^/:\s]+:)\S+$/.test(url))
    throw new UsageError(
      `the target ${JSON.stringify(url)} is invalid; expected s3:HOST/BUCKET, such as s3:s3.amazonaws.com/my-backups, or sftp:USER@HOST:/PATH, or sftp://USER@HOST:PORT//PATH`,
    )
  if (identityFile === undefined) return undefined
  return { environment: {}, ssh: { identity: readIdentity(identityFile), knownHosts: '' } }
}

function refuseWithoutCredentials(url: string): never {
  if (url.startsWith('s3:')) throw missingVariable('AWS_ACCESS_KEY_ID')
  throw new UsageError(
    'an SFTP target requires --identity with the file of a private key. Create a separate key for the backups',
  )
}

const missingVariable = (name: string): Refusal =>
  new Refusal(`${name} is not set. The hosts need a permanent access key for the bucket.`)

function readIdentity(file: string): string {
  let bytes: Buffer
  try {
    bytes = readFileSync(file)
  } catch (error) {
    throw new Refusal(`cannot read the key ${JSON.stringify(file)}: ${messageOf(error)}`)
  }
  // ssh rejects a key with a byte order mark, with Windows line endings, or without the last line break.
  const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8'
  const [key, body = ''] =
    /-----BEGIN [A-Z ]*PRIVATE KEY-----(.*?)-----END [A-Z ]+-----/s.exec(new TextDecoder(encoding).decode(bytes)) ?? []
  const advice = 'Create a key with: ssh-keygen -t ed25519 -N "" -f backup-key'
  if (key === undefined) throw new Refusal(`${file} is not a private key of OpenSSH. ${advice}`)
  if (key.includes('ENCRYPTED') || Buffer.from(body, 'base64').includes('bcrypt'))
    throw new Refusal(`the key ${file} has a passphrase, which the hosts cannot type. ${advice}`)
  return `${key.split(/\s*[\r\n]\s*/).join('\n')}\n`
}
