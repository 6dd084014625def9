/** A client of the context does not see the proxy's log, but prints the warnings about a new container. */
import { AsyncLocalStorage } from 'node:async_hooks'

const messages = new AsyncLocalStorage<string[]>()

/** Call with each line of the log. */
export function noteMessage(line: string): void {
  messages.getStore()?.push(line.replace(/^Warning: /, ''))
}

/** Adds the lines that `create` logs to its result. */
export async function withMessages<T extends { Warnings?: string[] | null }>(create: () => Promise<T>): Promise<T> {
  const lines: string[] = []
  const created = await messages.run(lines, create)
  return { ...created, Warnings: [...(created.Warnings ?? []), ...lines] }
}
