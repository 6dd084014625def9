/** Starts the containers that move the address of the websites (docs/reference/entry-point.md). */
import {
  addressContainer,
  changedSettings,
  companionContainer,
  entryPath,
  entryProgram,
  floatingContainer,
  floatingProgram,
  proxyNetwork,
  removeSidecar,
  replaceSidecar,
  stopFloatingAddress,
  withdrawService,
} from '../host/entry-containers.ts'
import { textOf, writeUserFile } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { isForPlugin, patiently } from '../host/terminal.ts'
import { command, docker, type Outcome, when } from '../lib/command.ts'
import { copyMark, copyMarkPath, isSecretFile } from '../lib/entry-secrets.ts'
import { entryFiles, variableOf } from '../lib/entry-settings.ts'
import { fail } from '../lib/errors.ts'
import { lastLine, linesOf } from '../lib/text.ts'
import type { EntryPlan } from './entry-settings.ts'
import { sayVrrpRule } from './firewall-advice.ts'

export function saveEntryFiles(host: Installation, entry: EntryPlan): void {
  for (const file of ['hook', 'hookSettings', 'dnsCredentials'] as const) {
    const path = entryPath(host, file)
    const content = entry[file]
    if (!content || content === textOf(path)) continue
    const isMarked = !isSecretFile(file) || writeUserFile(copyMarkPath(path), '600', copyMark(content))
    if (!isMarked || !writeUserFile(path, file === 'hook' ? '700' : '600', content))
      fail(`cannot write compose/${entryFiles[file]}`)
  }
}

/** The container relays challenges, checks the sites and runs the hook. */
export function startCompanion(
  host: Installation,
  { email, hook, hookSettings }: EntryPlan,
  agent: string,
  api: { path: string; resolvers: string[] },
): void {
  const image = hook ? 'entry' : 'registrator'
  const program = entryProgram(
    host,
    image,
    agent,
    command`--network ${proxyNetwork} -e ENTRY_HTTPS=${email && 'yes'} -e ENTRY_API_PATH=${api.path} -e ENTRY_RESOLVERS=${api.resolvers.join(',')}
    ${when(hook, command`-v ${entryPath(host, 'hook')}:/entry-hook:ro -e ENTRY_HOOK=/entry-hook -e ROLLCALL_ADDRESS=${host.outerAddress}`)}
    ${when(hookSettings, '--env-file', entryPath(host, 'hookSettings'))}`,
  )
  const label = changedSettings(companionContainer, `rollcall/${image}`, program, hook, hookSettings)
  if (label) replaceSidecar(companionContainer, label, command`${program} proxy`)
}

/** A provider routes its floating address to a host, which must accept that address. */
export function holdProviderAddress(host: Installation, { hookSettings }: EntryPlan): void {
  const address = variableOf(hookSettings, 'FLOATING_IP')
  const program = command`${floatingProgram(host)} hold-address ${address}`
  const label = address && changedSettings(addressContainer, 'rollcall/entry', program)
  if (label) replaceSidecar(addressContainer, label, program)
  else if (!address) removeSidecar(addressContainer)
}

export function checkFloatingAddress(host: Installation, address: string): void {
  const { ok, all } = docker`run --rm ${floatingProgram(host)} check-address ${address}`.run()
  if (!ok) fail(`--floating-ip: ${all}. Then run this script again`)
}

export function startFloatingAddress(host: Installation, address: string): void {
  const label = address && changedSettings(floatingContainer, 'rollcall/entry', floatingProgram(host), address)
  if (label === undefined) return
  stopFloatingAddress(host)
  if (!address) withdrawService(host, floatingContainer)
  else {
    replaceSidecar(
      floatingContainer,
      label,
      command`--label rollcall.floating-ip=${address} ${floatingProgram(host)} floating-ip ${address}`,
    )
    sayVrrpRule(isForPlugin)
  }
}

export async function awaitHook({ replacesHook }: EntryPlan): Promise<void> {
  const call = (action: string): Promise<Outcome> =>
    docker`exec ${companionContainer} node /usr/local/lib/rollcall/entry.mjs ${action}`.start()
  const { ok, all } = await patiently('waiting for the entry hook', call('await-hook'))
  if (!ok)
    fail(
      `${lastLine(all)}. Traefik was started anyway. See "docker logs ${companionContainer}", correct the hook, then run this script again with --entry-hook`,
    )
  // Another host may have taken over with the old hook, so that the new hook has not run yet.
  const trial = replacesHook && (await patiently('trying the new entry hook', call('try-hook')))
  if (trial && !trial.ok)
    fail(`${linesOf(trial.all).slice(-5).join('\n')}. Correct the hook, then run this script again with --entry-hook`)
}
