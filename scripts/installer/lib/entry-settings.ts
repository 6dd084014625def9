/** Checks the options of Traefik and the entry point, which join.sh and `docker rollcall init` share. */
import { readFileSync } from 'node:fs'
import { isIPv4 } from 'node:net'
import { parseEnv } from './env-file.ts'
import { fail } from './errors.ts'

/** Let's Encrypt issues five identical certificates a week. */
export const entryHostsMax = 3

/** The hooks in compose/entry-hooks, with the settings that they require. */
export const shippedHooks: ReadonlyMap<string, string[]> = new Map([
  ['hetzner', ['HCLOUD_TOKEN', 'FLOATING_IP']],
  ['cloudflare', ['CLOUDFLARE_API_TOKEN', 'CLOUDFLARE_ZONE_ID', 'CLOUDFLARE_NAMES']],
])

/** The names of the copies in a host's directory compose/. */
export const entryFiles = {
  hook: 'entry-hook',
  hookSettings: 'entry-hook.env',
  dnsCredentials: 'dns-challenge.env',
  acmeCa: 'acme-ca.pem',
}

/** Each value is empty if it is not used. The fields of `entryFiles` have the content of their files. */
export type EntrySettings = Record<
  keyof typeof entryFiles | 'email' | 'acmeServer' | 'floatingIp' | 'dnsProvider',
  string
>

export const movesAddress = ({ floatingIp, hook }: EntrySettings): boolean => floatingIp !== '' || hook !== ''

export function checkEntrySettings({
  email,
  floatingIp,
  hook,
  hookSettings,
  dnsProvider,
  dnsCredentials,
}: EntrySettings): void {
  if (floatingIp && !isIPv4(floatingIp))
    fail(
      `--floating-ip: expected an IPv4 address without a prefix length, such as 192.168.1.50, received "${floatingIp}"`,
    )
  if (email && !/^[^@\s]+@[^@\s]+$/.test(email))
    fail(`--https: expected an email address for your Let's Encrypt account, received "${email}"`)
  if (dnsProvider && !/^[a-z0-9-]+$/.test(dnsProvider))
    fail(
      `--dns-challenge: expected the code of one of Traefik's DNS providers, such as cloudflare, received "${dnsProvider}"`,
    )
  if (dnsProvider && !email) fail('--dns-challenge requires HTTPS; add --https EMAIL')
  if (dnsCredentials && !dnsProvider) fail('--dns-credentials requires a provider; add --dns-challenge PROVIDER')
  if (hookSettings && !hook) fail('--hook-settings requires a hook; add --entry-hook')
  const address = variableOf(hookSettings, 'FLOATING_IP')
  if (address && !isIPv4(address))
    fail(`--hook-settings: expected FLOATING_IP to be an IPv4 address without a prefix length, received "${address}"`)
}

export function checkOneMover(floatingIp: string | undefined, hook: string | undefined): void {
  if (floatingIp && hook)
    fail(
      '--floating-ip cannot be combined with --entry-hook; use --floating-ip in your own network, and --entry-hook in a cloud',
    )
}

export function checkShippedHook(name: string, settings: string): void {
  const missing = shippedHooks.get(name)?.filter((key) => !variableOf(settings, key)) ?? []
  if (missing.length > 0)
    fail(
      `--entry-hook ${name} requires ${missing.join(', ')}; write the values as NAME=VALUE into a file, and pass that file to --hook-settings`,
    )
}

export const variableOf = (settings: string, key: string): string =>
  settings
    .split('\n')
    .find((line) => line.startsWith(`${key}=`))
    ?.slice(key.length + 1) ?? ''

export function readOptionFile(option: string, path: string, expected: string): Buffer {
  try {
    return readFileSync(path)
  } catch {
    fail(`${option}: cannot read the file "${path}"; expected the path of ${expected}`)
  }
}

export function readHook(path: string): string {
  const text = readOptionFile('--entry-hook', path, 'a script').toString()
  if (!text.startsWith('#!'))
    fail(`--entry-hook: ${path} must begin with a line such as #!/bin/sh. Save it as UTF-8 without a byte order mark`)
  if (/^.*\r/.test(text))
    fail(`--entry-hook: ${path} has Windows line endings; convert it with: sed -i 's/\\r$//' ${path}`)
  return text
}

/** Reads a file in the notation of .env. Returns the notation of `docker run --env-file`, which knows no quotes. Messages show no secrets. */
export function readVariables(option: string, path: string): string {
  const { values, pieces } = parseEnv(readOptionFile(option, path, 'a file with lines such as NAME=VALUE'), path)
  const isMalformed = ({ key, text }: (typeof pieces)[number]): boolean =>
    key ? /\n./s.test(text) : !/^\s*(#|$)/.test(text)
  const index = pieces.findIndex(isMalformed)
  if (index >= 0)
    fail(`${option}: expected NAME=VALUE in line ${index + 1} of ${path}; write each variable on one line`)
  const expanded = pieces.find(({ key, text }) => key && /^[^'#]*\$[{A-Za-z_]/.test(text))
  if (expanded) fail(`${option}: the value of ${expanded.key} in ${path} contains "$"; put the value in single quotes`)
  const lines = Object.entries(values).map(([key, value]) => `${key}=${value}\n`)
  return lines.join('') || fail(`${option}: ${path} sets no variable; expected lines such as NAME=VALUE`)
}
