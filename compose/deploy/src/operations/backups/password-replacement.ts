/**
 * Replaces the backup password. Each step can be repeated:
 *
 * 1. The settings get `nextPassword`, so that a further run finds the password that the user has saved.
 * 2. That password becomes the present password, and each further target gets a new directory.
 * 3. Each host copies its repositories into new repositories. Until then, the earlier passwords open them.
 */
import { sizeText } from 'registry/size-text'
import type { Host } from 'rollcall-core/engine/hosts'
import { type BackupSettings, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { presentDirectoryOf, withNewDirectory } from 'rollcall-core/model/backups/target-directories'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { changeSettings, readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { saveUnfinishedHosts } from '../../store/password-replacement.ts'

/** A host copies one repository at a time. @throws Refusal unless each reachable host has room for its largest repository */
export async function requireRoomForCopies(recovery: RecoveryHosts): Promise<void> {
  const shortages: string[] = []
  for (const host of await recovery.capable()) {
    const { repositories, room } = await recovery.call(host, 'surveyReencryption')
    const [largest] = repositories.toSorted((one, other) => other.bytes - one.bytes)
    if (largest && largest.bytes > room)
      shortages.push(
        `${host.name} needs ${sizeText(largest.bytes)} for a copy of the repository ${repositoryNameOf(largest.set)}, and can spare ${sizeText(room)}`,
      )
  }
  if (shortages.length > 0)
    throw new Refusal(
      `${shortages.join('. ')}. Nothing was changed. Free some space, or delete backups with "docker rollcall backup rm".`,
    )
}

/** Steps 1 and 2. */
export async function switchPassword(resources: Resources, recovery: RecoveryHosts, password: string): Promise<void> {
  await changeSettings(resources, recovery, (settings) => {
    if (settings.password === password) return
    if (settings.nextPassword === undefined) settings.passwordKeyVersion = settings.keyVersion
    settings.nextPassword ??= password
    if (settings.nextPassword !== password)
      throw new Refusal(
        'another command has begun to replace the password. Run the command again to see that password.',
      )
  })
  await saveUnfinishedHosts(
    resources,
    resources.hosts.all.map(({ name }) => name),
  )
  await changeSettings(resources, recovery, async (settings) => {
    if (settings.password !== password) await putInForce(recovery, settings, password)
  })
}

async function putInForce(recovery: RecoveryHosts, settings: BackupSettings, password: string): Promise<void> {
  const [tester] = await recovery.capable()
  const replaced = [settings.password, ...settings.targets.map((target) => target.password)]
  settings.earlierPasswords = union(replaced, settings.earlierPasswords ?? []).filter((each) => each !== password)
  settings.password = password
  settings.nextPassword = undefined
  settings.targets = settings.targets.map((each) =>
    each.password === password ? each : withNewDirectory(each, password),
  )
  // A new cluster finds the directory by the repository that this call creates.
  for (const target of settings.targets)
    await recovery.call(tester as Host, 'testTarget', presentDirectoryOf(target)).catch((error) => {
      throw new Refusal(
        `cannot begin new repositories at ${target.url}: ${messageOf(error).replace(/\.$/, '')}. The earlier password still applies. Repair or remove that target, and run the command again.`,
      )
    })
}

/** Step 3. Prints each failure. @returns the names of the hosts that are not done */
export async function reencryptOnHosts(resources: Resources, recovery: RecoveryHosts): Promise<string[]> {
  const { hosts, log } = resources
  const settings = (await readSettings(recovery, await settingsVersion(resources, 'consistent'))) as BackupSettings
  const capable = await recovery.capable()
  const unfinished = new Set(hosts.all.filter((host) => hosts.failureOf(host)))
  const failOn =
    (host: Host, action: string) =>
    (error: unknown): undefined => {
      unfinished.add(host)
      log(`Error: cannot ${action}: ${messageOf(error)}`)
    }
  const reencryptOn = async (host: Host): Promise<void> => {
    for (const { set } of (await recovery.call(host, 'surveyReencryption')).repositories) {
      const name = repositoryNameOf(set)
      const outcome = await recovery.call(host, 'reencrypt', set).catch(failOn(host, `copy the repository ${name}`))
      if (outcome === 'replaced') log(`The backups of ${name} on ${host.name} now have the new password.`)
      if (outcome === 'foreign')
        log(`Warning: no password of this cluster opens the repository ${name} on ${host.name}, so it stays as it is.`)
    }
  }
  // A sender needs the password before its receiver has the new repository.
  for (const host of capable)
    await recovery.call(host, 'writeSettings', settings).catch(failOn(host, 'store the new password'))
  const ready = capable.filter((host) => !unfinished.has(host))
  await Promise.all(ready.map((host) => reencryptOn(host).catch(failOn(host, 'list the repositories'))))
  const names = hosts.all.filter((host) => unfinished.has(host)).map(({ name }) => name)
  await saveUnfinishedHosts(resources, names)
  return names
}
