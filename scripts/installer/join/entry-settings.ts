/** Derives the settings of Traefik and the entry point from the options, the environment and compose/.env, and changes nothing. */
import { existsSync, realpathSync, statSync } from 'node:fs'
import { holderOf, isTaken } from '../host/engine.ts'
import { entryPath, traefikContainer } from '../host/entry-containers.ts'
import { textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { sayDetail } from '../host/terminal.ts'
import { checkAccountEmail } from '../lib/account-email.ts'
import {
  checkEntrySettings,
  checkOneMover,
  checkShippedHook,
  type EntrySettings,
  type entryFiles,
  movesAddress,
  readHook,
  readOptionFile,
  readVariables,
  shippedHooks,
} from '../lib/entry-settings.ts'
import { fail } from '../lib/errors.ts'
import type { JoinRequest, Tunnel } from './plan.ts'

export interface EntryPlan extends EntrySettings {
  acmeCaFile: string
  /** The host has run another hook, or the same hook with other settings. */
  replacesHook: boolean
}

/** Traefik has one file provider. If the user's options take that provider, Rollcall cannot add its routes. */
export const hasOwnRoutes = (host: Pick<Installation, 'setting'>): boolean =>
  !/providers\.file/i.test(host.setting('TRAEFIK_OPTIONS'))

/** Undefined for a host without Traefik. */
export function planEntry(request: JoinRequest, tunnel: Tunnel | undefined): EntryPlan | undefined {
  const { host, options } = request
  if (!(options.traefik ?? host.setting('TRAEFIK') === 'yes')) {
    if (options.email) fail('--https requires Traefik; add --with traefik')
    if (options.floatingIp || options.hook) fail('--floating-ip and --entry-hook require Traefik; add --with traefik')
    if (options.hookSettings || options.dnsProvider || options.dnsCredentials)
      fail('--hook-settings, --dns-challenge and --dns-credentials require Traefik; add --with traefik')
    return undefined
  }
  if (host.isWitness) fail(`${host.name} is a witness, which only votes; run Traefik on another host`)
  const entry = readSettings(request)
  checkEntrySettings(entry)
  const warning = checkAccountEmail(entry, {
    // Over SSH, the address comes from a program that has checked it, or from the other entry hosts.
    hasEmail: entry.email === host.setting('ACME_EMAIL') || Boolean(process.env.JOIN_OVER_SSH),
    traefikOptions: host.setting('TRAEFIK_OPTIONS'),
  })
  if (warning) sayDetail(`warning: ${warning}`)
  if (movesAddress(entry) && !hasOwnRoutes(host))
    fail(
      "--floating-ip and --entry-hook need Traefik's file provider; remove --providers.file from TRAEFIK_OPTIONS in compose/.env",
    )
  if (host.setting('HTTP_BIND').startsWith('127.') && !tunnel)
    fail(
      `Traefik runs in a container, so it cannot reach the agent at HTTP_BIND=${host.setting('HTTP_BIND')}; set HTTP_BIND=${host.dnsBind} in compose/.env`,
    )
  for (const port of entry.email ? [80, 443] : [80]) {
    // Docker also lists a container for a port that it has only inside.
    const holder = holderOf(port)
    if (!holder.includes(traefikContainer) && isTaken(['tcp'], port))
      fail(
        `${holder || 'another process'} is using port ${port}, which Traefik needs; stop it, or run Traefik on another host`,
      )
  }
  return entry
}

function readSettings({ host, options }: JoinRequest): EntryPlan {
  const isCopy = (file: keyof typeof entryFiles, path: string): boolean =>
    [path, entryPath(host, file)].every(existsSync) && realpathSync(path) === realpathSync(entryPath(host, file))
  const savedPath = (file: keyof typeof entryFiles, key: string, isUsed: unknown): string =>
    isUsed && host.setting(key) === 'yes' ? entryPath(host, file) : ''
  const variables = (file: keyof typeof entryFiles, option: string, path: string): string =>
    path &&
    (isCopy(file, path) ? readOptionFile(option, path, 'a readable file').toString() : readVariables(option, path))

  checkOneMover(options.floatingIp, options.hook)
  // One way of moving the address replaces the other.
  const hook = options.hook ?? savedPath('hook', 'ENTRY_HOOK', !options.floatingIp)
  const isShipped = shippedHooks.has(hook) && !statSync(hook, { throwIfNoEntry: false })?.isFile()
  const settingsPath = options.hookSettings ?? savedPath('hookSettings', 'ENTRY_HOOK_SETTINGS', hook)
  const hookSettings = variables('hookSettings', '--hook-settings', settingsPath)
  if (isShipped) checkShippedHook(hook, hookSettings)
  const email = options.email ?? host.setting('ACME_EMAIL')
  const dnsProvider = options.dnsProvider ?? (email && host.setting('ACME_DNS_PROVIDER'))
  const acmeCaFile = process.env.ACME_CA_FILE || host.setting('ACME_CA_FILE')
  if (acmeCaFile && !(acmeCaFile.startsWith('/') && statSync(acmeCaFile, { throwIfNoEntry: false })?.isFile()))
    fail(`ACME_CA_FILE: expected the absolute path of a certificate file, received "${acmeCaFile}"`)
  return {
    email,
    acmeServer: process.env.ACME_SERVER || host.setting('ACME_SERVER'),
    acmeCaFile,
    acmeCa: textOf(acmeCaFile),
    dnsProvider,
    dnsCredentials: variables(
      'dnsCredentials',
      '--dns-credentials',
      options.dnsCredentials ?? savedPath('dnsCredentials', 'ACME_DNS_CREDENTIALS', dnsProvider),
    ),
    floatingIp: options.floatingIp ?? (options.hook ? '' : host.setting('FLOATING_IP')),
    hook: hook && readHook(isShipped ? `${host.root}/compose/entry-hooks/${hook}` : hook),
    hookSettings,
    replacesHook:
      host.setting('ENTRY_HOOK') === 'yes' &&
      !(isCopy('hook', hook) && (!settingsPath || isCopy('hookSettings', settingsPath))),
  }
}
