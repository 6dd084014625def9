/** Helpers for tests of joining and leaving. */
import { type Host, until } from './cluster.ts'

export const http = ({ address }: Host) => `-http-addr=${address}:8500`

/** A server that leads alone. */
export async function serverOf(host: Host, ...words: string[]): Promise<void> {
  host.start('-server', '-bootstrap', ...words)
  await until('a leader', async () => (await host.leader()) !== '')
}

export const sees = (host: Host, name: string, status: number) =>
  until(
    `${name} with status ${status} on ${host.name}`,
    async () => (await host.members(status)).includes(name),
    30_000,
  )
