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
  help: `The token may do everything. It is made once: keep its SecretID, for it is not shown again.
SECRET_FILE, or "-" for standard input, has the secret that the token gets, a UUID; by default it is random.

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
      if (isFirst) err(`Not ready yet: ${message}; waiting up to ${timeout / 1000} s`)
      await timing.pause(retryPause)
    }
  }
}
