/** `login` exchanges a JSON web token for a token of the cluster, and `logout` ends that token. */
import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { writeUserFile } from '../../client/node/user-file.ts'
import { UnexpectedAnswer } from '../../client/request.ts'
import { keyValueFlag } from '../../formats/key-value-flags.ts'
import { listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import { CommandFailed, defineCommand, during } from '../command.ts'
import { requiredFlag } from '../required-flag.ts'

export const login = defineCommand({
  usage: 'login -method NAME -bearer-token-file FILE -token-sink-file FILE [options]',
  help: `To use the new ACL token in other commands, pass the sink file with -token-file.

    $ registry login -method=ci -bearer-token-file=jwt -token-sink-file=token`,
  takesNoArguments: true,
  ignoresTokenFile: true,
  flags: [
    datacenterFlag,
    idleStaleFlag,
    stringFlag('method', 'name', 'Name of the auth method.'),
    { ...stringFlag('type', 'jwt', 'Ignored. The auth method determines the type.'), oneOf: ['jwt', 'kubernetes'] },
    stringFlag('bearer-token-file', 'file', 'File that contains the JSON web token. Use - for standard input.'),
    stringFlag(
      'token-sink-file',
      'file',
      'File to write the ACL token to. Only its owner can read a new file. Use - for standard output.',
    ),
    listFlag('meta', 'key=value', "Metadata to add to the token's description. Can be repeated."),
  ],
  async run(call) {
    const AuthMethod = requiredFlag(call, 'method')
    const sink = requiredFlag(call, 'token-sink-file')
    const source = requiredFlag(call, 'bearer-token-file')
    const BearerToken = decodeTextFile(await call.readBytes(source), source).trim()
    if (BearerToken === '') throw new CommandFailed(`No bearer token found in ${source}`)
    const request = { AuthMethod, BearerToken, Meta: keyValueFlag(call.flags, 'meta') }
    const { SecretID = '' } = await asked('Error logging in', call.client.acl.login(request))
    try {
      if (sink === '-') call.out(SecretID)
      else await during('Error writing token to file sink', writeSecret(sink, SecretID, call.err))
    } catch (error) {
      // Nobody else has the secret, and the token may never expire.
      await call.client.acl.logout(SecretID).catch(() => {})
      throw error
    }
    return 0
  },
})

export const logout = defineCommand({
  usage: 'logout [options]',
  help: '    $ registry logout -token-file=token',
  takesNoArguments: true,
  flags: [datacenterFlag, idleStaleFlag],
  async run({ client }) {
    await asked('Error destroying token', client.acl.logout())
    return 0
  },
})

/** A refusal says all there is to say: the usual advice after a 403, about the rights of a token, would mislead. */
function asked<T>(step: string, request: Promise<T>): Promise<T> {
  return during(step, request).catch((error: Error) => {
    throw error.cause instanceof UnexpectedAnswer && error.cause.status === 403
      ? new CommandFailed(error.message)
      : error
  })
}

async function writeSecret(path: string, secret: string, warn: (line: string) => void): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
  await writeUserFile(path, secret, { warn })
}
