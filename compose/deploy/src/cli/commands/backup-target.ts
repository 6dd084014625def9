/** `docker rollcall backup target`: lists, adds and removes the places that get all backups besides another host. */
import { readFileSync } from 'node:fs'
import { print } from 'registrator/print'
import { type FurtherTarget, readableTargets } from '../../model/backups/recovery-plan.ts'
import { messageOf, PluginError, Refusal } from '../../model/errors.ts'
import {
  changeSettings,
  givenPassword,
  readSettings,
  settingsVersion,
} from '../../resources/backups/backup-settings.ts'
import { type RecoveryHosts, unableHost } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'

const s3Variables = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_DEFAULT_REGION']

export async function backupTarget(resources: Resources, recovery: RecoveryHosts, args: string[]): Promise<number> {
  const { hosts, log } = resources
  const { operands, flags, values } = parseOperands('backup', args, ['remove', 'read-only'], ['identity'])
  const url = operands[0]
    ?.trim()
    .replace(/\/+$/, '')
    .replace(/^(s3|sftp):/i, (scheme) => scheme.toLowerCase())
  if (operands.length > 1 || (url === undefined && args.length > 0))
    throw new UsageError('backup target accepts one URL')
  if (url === undefined) {
    const { targets = [], readOnlyTargets = [] } =
      (await readSettings(recovery, await settingsVersion(resources, 'stale'))) ?? {}
    for (const target of targets) print(target.url)
    for (const target of readOnlyTargets) print(`${target.url} (read-only)`)
    if (targets.length + readOnlyTargets.length === 0)
      log('There is no further target. Each backup goes only to another host.')
    return 0
  }
  const added = flags.has('remove') ? undefined : targetAt(url, values.identity)
  const isReadOnly = added !== undefined && flags.has('read-only')
  const [tester] = await (isReadOnly ? recovery.current() : recovery.capable())
  if (tester === undefined) throw new Refusal(unableHost('each host'))
  await changeSettings(resources, recovery, async (settings) => {
    const former = readableTargets(settings).find((each) => each.url === url)
    if (added === undefined && former === undefined)
      throw new PluginError(
        404,
        `there is no target ${JSON.stringify(url)}. Targets: ${
          readableTargets(settings)
            .map((each) => each.url)
            .join(', ') || 'none'
        }`,
      )
    settings.targets = settings.targets.filter((each) => each !== former)
    settings.readOnlyTargets = settings.readOnlyTargets?.filter((each) => each !== former)
    if (added === undefined) return
    const target = { ...added, password: givenPassword() ?? former?.password ?? settings.password }
    const test = async (): Promise<string> => {
      if (!isReadOnly) return recovery.call(tester, 'testTarget', target)
      const { knownHosts, count } = await recovery.call(tester, 'testReadOnlyTarget', target)
      if (count === 0)
        log(
          `Warning: ${url} lists no backups. Check the URL. To find the backups of release 0.7.0, name their service in "backup ls" and "restore".`,
        )
      return knownHosts
    }
    const knownHosts = await test().catch((error) => {
      const advice = `If the target contains backups from a previous cluster, set ROLLCALL_BACKUP_PASSWORD to their password`
      throw new Refusal(
        `cannot use the target: ${messageOf(error).replace(/\.$/, '')}. Nothing was changed. ${advice}.`,
      )
    })
    if (target.ssh) {
      target.ssh.knownHosts = knownHosts
      log(`The hosts will accept only this key of the server: ${knownHosts.trim()}`)
    }
    if (isReadOnly) settings.readOnlyTargets = [...(settings.readOnlyTargets ?? []), target]
    else settings.targets.push(target)
  })
  for (const { name } of hosts.all.filter((host) => hosts.failureOf(host)))
    log(`Warning: ${name} is unreachable. When it is back, run "docker rollcall backup now" for its projects.`)
  if (isReadOnly) print(`The backups at ${url} can now be restored. This cluster writes nothing there.`)
  else
    print(added ? `All backups now also go to ${url}.` : `No more backups go to ${url}. Its backups were not deleted.`)
  return 0
}

function targetAt(url: string, identityFile: string | undefined): Omit<FurtherTarget, 'password'> {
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
    const missing = s3Variables.slice(0, 2).find((name) => !(name in environment))
    if (missing) throw new Refusal(`${missing} is not set. The hosts need a permanent access key for the bucket.`)
    return { url, environment }
  }
  if (!/^sftp:(\/\/\w[^/@\s]*@[^/\s]+\/|\w[^/@:\s]*@[^/:\s]+:)\S+$/.test(url))
    throw new UsageError(
      `the target ${JSON.stringify(url)} is invalid; expected s3:HOST/BUCKET, such as s3:s3.amazonaws.com/my-backups, or sftp:USER@HOST:/PATH, or sftp://USER@HOST:PORT//PATH`,
    )
  if (identityFile === undefined)
    throw new UsageError(
      'an SFTP target requires --identity with the file of a private key. Create a separate key for the backups',
    )
  return { url, environment: {}, ssh: { identity: readIdentity(identityFile), knownHosts: '' } }
}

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
