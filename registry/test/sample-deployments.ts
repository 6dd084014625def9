/** Entries of a project's history, as `docker rollcall` writes them. */
import { type DeploymentShape, historyPrefix } from '../src/api/deployments.ts'

export const placed = (Image: string, digit: string, ...Hosts: string[]) => ({
  Image,
  ImageID: digit.repeat(12),
  Hosts,
})

export const [first, second] = [placed('blog:1', 'a', 'host1', 'host2'), placed('blog:2', 'b', 'host1', 'host2')]

export const changed = (Service: string, Before = [first], After = [second], Attempted: typeof After = []) => ({
  Service,
  Before,
  After,
  Attempted,
})

/** The key and the value of an entry that began in this minute of an hour. */
export function historyEntry(
  project: string,
  minute: number,
  changes: Partial<DeploymentShape> = {},
): [string, string] {
  const at = (seconds: number) => new Date(Date.UTC(2026, 0, 31, 3, minute, seconds)).toISOString()
  const entry = { Action: 'deployment', By: 'ann@laptop', StartedAt: at(0), EndedAt: at(30), Result: 'succeeded' }
  const value = { format: 1, ...entry, Reason: '', Changes: [changed('web')], ...changes }
  return [`${historyPrefix}${project}/${minute}`, JSON.stringify(value)]
}

export const running = {
  Result: 'running',
  EndedAt: '',
  Changes: [changed('web', [first], [], [second])],
} satisfies Partial<DeploymentShape>

/** An update, a broken version, a move and an interrupted update. */
export const blogHistory = [
  historyEntry('blog', 1),
  historyEntry('blog', 2, {
    Result: 'failed',
    Reason: 'blog-web-1 on host1 is unhealthy.',
    Changes: [changed('web', [second], [second], [placed('blog:3', 'c', 'host1')])],
  }),
  historyEntry('blog', 3, {
    Action: 'move',
    Changes: [changed('db', [placed('postgres:17', 'd', 'host2')], [placed('postgres:17', 'd', 'host3')])],
  }),
  historyEntry('blog', 4, running),
]
