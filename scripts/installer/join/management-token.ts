/**
 * Makes sure that the user gets the management token. `registry secure` prints the token once, and continues in its container if the
 * installer is killed. The token therefore also goes to a file in the agent's volume, which has the secrets of all tokens anyway. The
 * file is deleted as soon as the token has been shown, unless nobody has answered the prompt, or a new cluster was created without a
 * terminal.
 */
import { isatty } from 'node:tty'
import { askCluster } from '../host/agent.ts'
import { commandFor } from '../host/host-commands.ts'
import type { Installation } from '../host/installation.ts'
import { isForPlugin, print, printError, say } from '../host/terminal.ts'
import { command, docker, showErrors } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { savedTokenFile } from '../lib/programs.ts'
import { readLine } from '../lib/prompt.ts'
import { within } from '../lib/waiting.ts'

export interface ManagementToken {
  readonly secret: string
  /** This run has created the token. Otherwise the user has provided the token. */
  readonly isNew: boolean
}

/** Runs the command that follows. */
export const savingToken = command`sh -c 'output=$("$@" 2>&1); status=$?; umask 077
  printf "%s\\n" "$output" | sed -n "s/^Management token.*: //p" >>"$0"; sync "$0" /data; printf "%s\\n" "$output"; exit $status' ${savedTokenFile}`

const savedToken = ({ agent }: Installation): string => docker`exec -u 10001 ${agent} cat ${savedTokenFile}`.text()
const knownSecret = (token: ManagementToken | undefined): string => token?.secret || process.env.CONSUL_HTTP_TOKEN || ''

export function tokenOfEnvironment(): ManagementToken | undefined {
  const secret = process.env.CONSUL_HTTP_TOKEN
  return secret ? { secret, isNew: false } : undefined
}

/** @param isUnattended nobody has answered the prompt. @returns undefined if an earlier run has shown the token */
export async function secureRunningCluster(
  host: Installation,
  isUnattended: boolean,
): Promise<ManagementToken | undefined> {
  say('securing the cluster, which remains available')
  let output = ''
  const isSecured = await within(90, async () => {
    const { ok, all } = await docker`exec -u 10001 ${host.agent} ${savingToken} registry secure`.start()
    output = all
    return ok
  })
  if (!isSecured) failWithoutToken(host, output)
  print(output)
  const printed = /^Management token.*: (.*)/m.exec(output)?.[1]
  const secret = printed ?? savedToken(host)
  if (secret && !printed)
    print(`Management token (has all permissions; save it now, because it is not shown again): ${secret}`)
  if (!secret || !(isUnattended || isForPlugin))
    docker`exec -u 10001 ${host.agent} rm -f ${savedTokenFile}`.run(showErrors)
  return secret ? { secret, isNew: true } : undefined
}

/** @returns whether there is a copy */
function saySavedToken(host: Installation, write: (text: string) => void): boolean {
  if (!savedToken(host)) return false
  write(
    'join: warning: this host has a copy of the management token, because the run that secured the cluster had no terminal, was unattended or did not finish. Print the token, save it, and then delete the copy:',
  )
  for (const program of ['cat', 'rm'])
    write(`  docker exec -u 10001 ${host.containerName('registry')} ${program} ${savedTokenFile}`)
  return true
}

export function failWithoutToken(host: Installation, message: string): never {
  saySavedToken(host, printError)
  fail(message)
}

export async function requireManagementToken(host: Installation): Promise<ManagementToken> {
  const secret =
    process.env.CONSUL_HTTP_TOKEN ||
    (isatty(0) &&
      readLine('join: enter the management token, to add hosts to this secured cluster: ', { isSecret: true }).line) ||
    failWithoutToken(
      host,
      'no host was changed, because adding hosts to a secured cluster requires the management token; set CONSUL_HTTP_TOKEN to that token',
    )
  const request = { method: 'PUT', path: '/v1/rollcall/security/join-token', isStrict: true } as const
  if ((await askCluster(host.agent, 'may', request, secret)) === false)
    fail('no host was changed, because this token does not have permission to add hosts; use the management token')
  return { secret, isNew: false }
}

export function createJoinToken(
  host: Installation,
  token: ManagementToken | undefined,
  ...flags: string[]
): string | undefined {
  const { ok, text } =
    docker`exec -u 10001 -e CONSUL_HTTP_TOKEN ${host.agent} registry secure join-token -token-only ${flags}`.run({
      ...showErrors,
      env: { CONSUL_HTTP_TOKEN: knownSecret(token) },
    })
  return ok ? text : undefined
}

export function sayTokenUse(host: Installation, token: ManagementToken | undefined): void {
  const hasCopy = saySavedToken(host, print)
  // On a terminal, the first line with the token has scrolled away by now.
  if (token?.isNew && isatty(1)) say(`save the management token now, because it is not shown again: ${token.secret}`)
  else if (token?.isNew)
    say('the management token is in the line above that starts with "Management token". Save it now')
  else if (!hasCopy) say('the management token was printed when the cluster was secured')
  say('to use the token in this shell, run this command and paste the token:')
  const registry = commandFor(host, 'registry').replace(/^docker exec/, '$& -e CONSUL_HTTP_TOKEN')
  print(`  printf 'Token: ' && read -rs CONSUL_HTTP_TOKEN && echo && export CONSUL_HTTP_TOKEN && ${registry} status`)
  say(
    'to open the web UI over ssh, run "docker rollcall connect USER@HOST" and then "docker rollcall ui" on your own machine',
  )
}
