/** `registrator files`: the process in the helper container. It has the host's directories mounted, and talks to the plugin on stdin and stdout. */
import { execFileSync } from 'node:child_process'
import { messageOf } from '../../errors.ts'
import { Channel } from '../channel.ts'
import { protocolVersion, type TreeName } from '../protocol.ts'
import { serve } from './serve.ts'

/** Ends the container if the user's machine has lost its connection without closing it. */
const idleTimeout = 120_000

export async function runFilesCommand(args: readonly string[]): Promise<void> {
  if (args.join(' ') !== `-protocol=${protocolVersion}`) {
    console.error('registrator: the command files is internal, and needs the same version of docker-rollcall')
    process.exit(2)
  }
  try {
    await serve(new Channel(input(), process.stdout), '', flush)
  } catch (error) {
    console.error(messageOf(error))
    process.exit(1)
  }
}

/** An adopted directory may span several file systems. */
function flush(tree: TreeName): void {
  execFileSync('sync', tree === 'project' ? ['--file-system', '/project'] : [])
}

async function* input(): AsyncIterable<Buffer> {
  const startTimer = () => setTimeout(() => process.exit(1), idleTimeout).unref()
  let timer = startTimer()
  for await (const chunk of process.stdin) {
    clearTimeout(timer)
    yield chunk
    timer = startTimer()
  }
}
