/** The settings of Traefik and the entry point: the options, and otherwise the settings of an existing entry host. */
import { statSync } from 'node:fs'
import { printError } from 'registrator/print'
import { checkAccountEmail } from 'rollcall-installer/lib/account-email'
import {
  checkEntrySettings,
  checkOneMover,
  checkShippedHook,
  type EntrySettings,
  entryFiles,
  readHook,
  readOptionFile,
  readVariables,
  shippedHooks,
} from 'rollcall-installer/lib/entry-settings'
import { wordsOf } from 'rollcall-installer/lib/text'
import { UsageError } from '../command-line.ts'
import type { Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'

export const hasEntryOptions = ({ values, flags }: HostOptions): boolean =>
  flags.has('load-balancer') ||
  [
    'with',
    'https',
    'floating-ip',
    'entry-hook',
    'hook-settings',
    'dns-challenge',
    'dns-credentials',
    'traefik-options',
  ].some((name) => name in values)

/** The key in compose/.env with which the entry hosts remember `--load-balancer`. */
export const loadBalancerKey = 'LOAD_BALANCER'

export const hasLoadBalancer = ({ flags }: HostOptions, hosts: readonly Server[]): boolean =>
  flags.has('load-balancer') || hosts.some(({ cluster, settings }) => cluster && settings[loadBalancerKey] === 'yes')

/** The new value of TRAEFIK_OPTIONS. Undefined if the hosts keep their values. */
export function chosenTraefikOptions({ values }: HostOptions): string | undefined {
  const text = values['traefik-options']
  if (text === undefined) return undefined
  const flags = wordsOf(text).join(' ')
  // compose/.env cannot end a quoted value with a backslash.
  if ((flags !== '' && !flags.startsWith('--')) || flags.endsWith('\\'))
    throw new UsageError(
      `--traefik-options: expected Traefik's options, such as "--accesslog=true", or "" to remove them, received "${text}"`,
    )
  return flags
}

export async function chooseEntrySettings(options: HostOptions, model: Server | undefined): Promise<EntrySettings> {
  const { values } = options
  const { 'entry-hook': hookName, 'floating-ip': floatingIp, with: program = 'traefik' } = values
  if (program !== 'traefik') throw new UsageError(`--with: expected traefik, received "${program}"`)
  checkOneMover(floatingIp, hookName)
  const setting = (key: string): string => model?.settings[key] ?? ''
  const read = async (path: string): Promise<string> => (model && path ? model.machine.readFile(path) : '')
  const saved = (file: keyof typeof entryFiles, key: string, isUsed: unknown): Promise<string> =>
    read(isUsed && setting(key) === 'yes' ? `${model?.folder}/compose/${entryFiles[file]}` : '')
  const variables = (name: string): string | undefined => values[name] && readVariables(`--${name}`, values[name])

  const isShipped = hookName && shippedHooks.has(hookName) && !statSync(hookName, { throwIfNoEntry: false })?.isFile()
  const hook =
    (isShipped ? hookName : hookName && readHook(hookName)) ?? (await saved('hook', 'ENTRY_HOOK', !floatingIp))
  const email = values.https ?? setting('ACME_EMAIL')
  const dnsProvider = values['dns-challenge'] ?? (email && setting('ACME_DNS_PROVIDER'))
  const { ACME_SERVER, ACME_CA_FILE } = process.env
  const settings: EntrySettings = {
    email,
    acmeServer: ACME_SERVER || setting('ACME_SERVER'),
    acmeCa: ACME_CA_FILE
      ? readOptionFile('ACME_CA_FILE', ACME_CA_FILE, 'a certificate file').toString()
      : await read(setting('ACME_CA_FILE')),
    dnsProvider,
    dnsCredentials:
      variables('dns-credentials') ?? (await saved('dnsCredentials', 'ACME_DNS_CREDENTIALS', dnsProvider)),
    floatingIp: floatingIp ?? (hookName ? '' : setting('FLOATING_IP')),
    hook,
    hookSettings: variables('hook-settings') ?? (await saved('hookSettings', 'ENTRY_HOOK_SETTINGS', hook)),
  }
  checkShippedHook(hook, settings.hookSettings)
  checkEntrySettings(settings)
  const warning = checkAccountEmail(settings, {
    hasEmail: email === setting('ACME_EMAIL'),
    traefikOptions: chosenTraefikOptions(options) ?? setting('TRAEFIK_OPTIONS'),
  })
  if (warning) printError(`Warning: ${warning}.`)
  return settings
}
