/** Opens forwarded connections ahead of their use, because ssh needs a round trip for each. */
import type { Duplex } from 'node:stream'
import type { Dial } from 'rollcall-core/engine/engine'

/** The first requests of a command come in groups of about this size. */
const spareCount = 4
/** A server may close a connection that sends no request. */
const lifetime = 3000

export function withSpares(dial: Dial): Dial {
  const spares = new Set<Duplex>()
  const add = async (): Promise<void> => {
    const socket = await dial().catch(() => undefined)
    if (socket === undefined) return
    const discard = (): void => void (spares.delete(socket) && socket.destroy())
    spares.add(socket.once('end', discard).once('close', discard))
    setTimeout(discard, lifetime).unref()
  }
  for (let count = 0; count < spareCount; count++) void add()
  return async () => {
    const [spare] = spares
    if (spares.size <= 1) void add()
    return spare && spares.delete(spare) ? spare : dial()
  }
}
