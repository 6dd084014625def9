/** `acl bootstrap`: makes the first management token of a cluster. */
import { timing } from '../../client/node/command-timing.ts'
import { hasCode } from '../../lib/message-codes.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import type { Millis } from '../../model.ts'
import { defineCommand, type Invocation, tooManyArguments } from '../command.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { printToken } from './shared/acl-text.ts'

export const aclBootstrap = defineCommand({
  usage: 'acl bootstrap [options] [SECRET_FILE]',
  help: `The management token has unrestricted access. The command works only once, unless you reset it to replace a
lost token (see docs/guides/security.md). Save the SecretID, because
it is not shown again.

By default, the secret is random. To choose it yourself, put a UUID in SECRET_FILE, or use "-" to read it from standard
input.

    $ registry acl bootstrap`,
  errorPrefix: 'Failed ACL bootstrapping',
  flags: aclFlags,
  async run(call) {
    const { client, args, readBytes } = call
    const [path] = args
    if (args.length > 1) return tooManyArguments(call, '0 or 1')
    const secret = path === undefined ? undefined : decodeTextFile(await readBytes(path), path).trim()
    printToken(call, await whenReady(() => client.acl.bootstrap(secret), call))
    return 0
  },
})

const timeout: Millis = 20_000
const retryPause: Millis = 250

/** Retries while a new cluster refuses for some seconds, which people would take for their own mistake. */
async function whenReady<T>(ask: () => Promise<T>, { err }: Invocation): Promise<T> {
  const end = timing.now() + timeout
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await ask()
    } catch (error) {
      const { message } = error as Error
      const isStarting = /legacy mode|No cluster leader/.test(message) || hasCode(message, 'format-level')
      if (!isStarting || timing.now() > end) throw error
      if (isFirst) err(`The cluster is not ready yet: ${message}; waiting up to ${timeout / 1000} s`)
      await timing.pause(retryPause)
    }
  }
}
