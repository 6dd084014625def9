/** The channel to the plugin, for a program in a helper container. */
import { Channel } from 'rollcall-core/protocol/channel'

/** Ends the container if the user's machine has lost its connection without closing it. */
const idleTimeout = 120_000

export const standardChannel = (): Channel => new Channel(input(), process.stdout)

async function* input(): AsyncIterable<Buffer> {
  const startTimer = () => setTimeout(() => process.exit(1), idleTimeout).unref()
  let timer = startTimer()
  for await (const chunk of process.stdin) {
    clearTimeout(timer)
    yield chunk
    timer = startTimer()
  }
}
