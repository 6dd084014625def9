/** `registrator files`: the process in the helper container. It has the host's directories mounted, and talks to the plugin on stdin and stdout. */

import { execFileSync } from 'node:child_process'
import { printError } from 'registrator/print'
import { messageOf } from 'rollcall-core/model/errors'
import { filesFlag, operationsFlag, type TreeName } from 'rollcall-core/protocol/file-sync'
import { serve } from '../files/serve.ts'
import { serveOperations } from './serve-operations.ts'
import { standardChannel } from './standard-channel.ts'

export async function runFilesCommand(args: readonly string[]): Promise<void> {
  const flag = args.join(' ')
  // The plugin of 0.9.0 passes -move=1 for moves.
  const servesOperations = flag === operationsFlag || flag === '-move=1'
  if (!servesOperations && flag !== filesFlag) {
    printError('registrator: the command files is internal, and needs the same version of docker-rollcall')
    process.exit(2)
  }
  try {
    const channel = standardChannel()
    await (servesOperations ? serveOperations(channel, '/host') : serve(channel, '', flush))
    // A child process may still wait for its reader.
    process.exit(0)
  } catch (error) {
    printError(messageOf(error))
    process.exit(1)
  }
}

/** An adopted directory may span several file systems. */
function flush(tree: TreeName): void {
  execFileSync('sync', tree === 'project' ? ['--file-system', '/project'] : [])
}
