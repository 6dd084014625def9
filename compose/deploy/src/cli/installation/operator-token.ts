/** Finds the management token, which adding a host and removing a lost host require. */
import { docker } from 'rollcall-installer/lib/command'
import { featuresOf } from 'rollcall-installer/lib/env-file'
import { fail } from 'rollcall-installer/lib/errors'
import { savedTokenFile } from 'rollcall-installer/lib/programs'
import { readLine, readSecretFile } from 'rollcall-installer/lib/prompt'
import { askAgent, type ExaminedHost } from 'rollcall-installer/remote/facts'
import type { HostOptions } from './host-options.ts'
import { askSecret } from './servers.ts'

/** The first host keeps the token until `init` has shown it. Also works while the agent is stopped. */
export async function unshownToken({ machine, agent }: ExaminedHost): Promise<string> {
  const outcome = await machine.run(docker`cp ${agent}:${savedTokenFile} -`)
  const archive = outcome.status === 1 ? '' : machine.check('read the management token', outcome)
  return archive.match(/[\da-f]{8}-[\da-f-]{27}/g)?.at(-1) ?? ''
}

/** Empty for an unsecured cluster, and for --dry-run. @param purpose such as "adding a host" */
export async function managementToken(
  member: ExaminedHost,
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
    (await unshownToken(member)) ||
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
  if ((await askAgent(member, 'may', request, token)) === false)
    fail(`${purpose} requires the management token, but the given token lacks that permission. No host was changed`)
  return token
}
