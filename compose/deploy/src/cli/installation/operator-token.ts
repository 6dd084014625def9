/** Finds the management token, which adding a host and removing a lost host require. */
import { featuresOf } from 'rollcall-installer/lib/env-file'
import { fail } from 'rollcall-installer/lib/errors'
import { readLine, readSecretFile } from 'rollcall-installer/lib/prompt'
import type { Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'

/** Empty for an unsecured cluster, and for --dry-run. @param purpose such as "adding a host" */
export async function managementToken(
  { askSecret }: Laptop,
  member: Server,
  { values, flags }: HostOptions,
  purpose: string,
): Promise<string> {
  if (!featuresOf(member.settings.COMPOSE_FILE).isSecure || flags.has('dry-run')) return ''
  const { CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE } = process.env
  const path = values['token-file'] || CONSUL_HTTP_TOKEN_FILE
  const given =
    path === '-'
      ? readLine('').line
      : path
        ? readSecretFile(path) || fail(`cannot read a token from the file "${path}"`)
        : CONSUL_HTTP_TOKEN
  const token = (
    given ||
    (await member.machine.unshownToken()) ||
    (!flags.has('yes') && (await askSecret?.('Management token: '))) ||
    ''
  ).trim()
  if (!token)
    fail(
      `${purpose} requires the management token, which was printed when the cluster was created; pass --token-file FILE or "--token-file -" for standard input, or set CONSUL_HTTP_TOKEN`,
    )
  if (!/^[!-~]+$/.test(token))
    fail(
      'expected the management token alone, found blanks, several lines or special characters; remove all other text',
    )
  const request = { method: 'PUT', path: '/v1/rollcall/security/join-token', isStrict: true } as const
  if ((await member.machine.ask('may', request, token)) === false)
    fail(`${purpose} requires the management token, but the given token lacks that permission. No host was changed`)
  return token
}
