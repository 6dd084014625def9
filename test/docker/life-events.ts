import type { HostName, Hosts } from './hosts.ts'

export interface LifeEvent {
  action: 'start' | 'die'
  host: HostName
}

/**
 * Follows the starts and ends of a project's containers on these hosts, which share a clock.
 * @returns a function that stops following, and returns the events in their order
 */
export function followLifeEvents(hosts: Hosts, followed: readonly HostName[], project: string): () => LifeEvent[] {
  const options = `--since ${Date.now() / 1000} -f label=com.docker.compose.project=${project} -f event=start -f event=die`
  const streams = followed.map((host) => {
    const command = `docker events ${options} --format '{{.TimeNano}} {{.Action}} ${host}'`
    return { host, command, pid: hosts.type(host, `${command} >/run/life-events 2>/dev/null </dev/null & echo $!`) }
  })
  return () => {
    // Docker remembers only 256 events, which health checks soon use up. The stream has the early events, and the query has the last events.
    const lines = streams.flatMap(({ host, command, pid }) => {
      const output = hosts.type(host, `kill ${pid} && ${command} --until ${Date.now() / 1000} && cat /run/life-events`)
      return output.match(/.+/g) ?? []
    })
    return [...new Set(lines)].sort().map((line) => {
      const [, action, host] = line.split(' ')
      return { action, host } as LifeEvent
    })
  }
}
