/**
 * The files with the secrets of an entry host, which must not stay on a removed host. A user may have written or changed such a file in
 * place, and may have no other copy. Rollcall therefore saves a hash next to each copy that it makes, and deletes only a file that has
 * that hash, or whose content a remaining host has too.
 */
import { sha256 } from './text.ts'

export type SecretFile = 'hookSettings' | 'dnsCredentials'

/** The settings in compose/.env that cannot work without each file, and the options of join.sh that restore the settings. */
export const secretFiles: readonly { file: SecretFile; unset: Record<string, ''>; options: string }[] = [
  {
    file: 'hookSettings',
    unset: { ENTRY_HOOK: '', ENTRY_HOOK_SETTINGS: '' },
    options: '--entry-hook and --hook-settings',
  },
  {
    file: 'dnsCredentials',
    unset: { ACME_DNS_PROVIDER: '', ACME_DNS_CREDENTIALS: '' },
    options: '--dns-challenge and --dns-credentials',
  },
]

export const isSecretFile = (name: string): name is SecretFile => secretFiles.some(({ file }) => file === name)

export const copyMarkPath = (path: string): string => `${path}.copied`

/** The content of the mark. */
export const copyMark = (content: string): string => `${sha256(content)}\n`
