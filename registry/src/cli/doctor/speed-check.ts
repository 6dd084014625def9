/** Is a server slow to follow the leader, or this agent slow to act? */
import type { AutopilotHealthShape } from '../../client/client.ts'
import { withAgent } from './cluster-problems.ts'
import { type DoctorCheck, type Finding, ok, skipped } from './finding.ts'

interface SpeedFacts {
  /** The servers' health; undefined without a leader, or if the token may not ask. */
  health: AutopilotHealthShape | undefined
  /** The agent's average delay over the last seconds, in milliseconds. */
  delay: number | undefined
}

/** Largest tolerated delay, in milliseconds; the agent ticks every 100 ms. */
const delayMax = 500

export const speedCheck: DoctorCheck = {
  name: 'speed',
  run: ({ agent, client }) =>
    withAgent({ agent }, async () => {
      const [health, metrics] = await Promise.all([
        client.operator.health().catch(() => undefined),
        client.agent.metrics().catch(() => undefined),
      ])
      const { Samples = [] } = (metrics?.value ?? {}) as { Samples?: { Name: string; Mean: number }[] }
      const delay = Samples.find(({ Name }) => Name.endsWith('runtime.event_loop_delay'))?.Mean
      return judgeSpeed({ health, delay })
    }),
}

export function judgeSpeed({ health, delay }: SpeedFacts): Finding[] {
  // Consul answers null for some seconds after its start.
  const servers = health?.Servers ?? []
  const leader = servers.find(({ Leader }) => Leader)
  const slow = servers.filter(({ Healthy, SerfStatus }) => !Healthy && SerfStatus === 'alive')
  const found: Finding[] = slow.map(({ Name, LastContact, LastIndex }) => ({
    status: 'warning',
    text: `${Name} is lagging behind the leader: last contact ${LastContact} ago, ${Math.max(0, (leader?.LastIndex ?? 0) - LastIndex)} log entries behind`,
    advice:
      "Check the server's CPU, its disk, and its network connection to the leader. A server that has just started needs a few seconds to catch up.",
  }))
  if (delay !== undefined && delay > delayMax) {
    found.push({
      status: 'warning',
      text: `the agent's event loop is delayed by ${Math.round(delay)} ms on average`,
      advice: 'The host is overloaded. Other agents may mark this agent as failed.',
      command: 'uptime; top -bn1 | head -15',
    })
  }
  if (found.length > 0) return found
  return servers.length === 0
    ? [skipped('server health is not available from the leader')]
    : [ok('all servers are keeping up with the leader')]
}
