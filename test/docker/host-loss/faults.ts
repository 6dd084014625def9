/** The loss and the return of one host under visitors. */
import assert from 'node:assert/strict'
import type { HostName } from '../hosts.ts'
import type { EntryCluster } from './entry-cluster.ts'
import type { Visit } from './visitor.ts'

export const faults = ['power cut', 'pulled cable', 'clean reboot'] as const

export interface Outcome {
  requests: number
  /** The failures that began before the host returned, and afterwards. */
  failed: { during: Visit[]; afterReturn: Visit[] }
  /** Seconds from the fault to the start of the last request that failed. */
  lastFailure: number
  /** Seconds from the fault to the start of the last request that failed or took more than a second. */
  lastDelay: number
  /** In seconds. */
  longest: number
}

export async function loseHost(
  cluster: EntryCluster,
  host: HostName,
  fault: (typeof faults)[number],
): Promise<Outcome> {
  const { hosts } = cluster
  const restarts = () => hosts.type(host, "docker inspect -f '{{.RestartCount}}' $(docker ps -aqf ancestor=nginx)")
  let [lostAt, returnedAt] = [0, 0]
  await cluster.untilRecovered()
  await cluster.untilServing()
  const visits = await cluster.withVisitors(async (untilServed) => {
    // A power cut also begins with the cable, so this is the moment of the fault.
    if (fault !== 'clean reboot') hosts.must(['ip', '-n', `${hosts.set}-switch`, 'link', 'set', host, 'down'])
    lostAt = Date.now()
    // These hosts have no systemd. This is the command of scripts/installer/host/systemd-units.ts.
    if (fault === 'clean reboot') hosts.type(host, "docker exec rollcall-registrator-1 sh -c 'kill -USR2 -1; sleep 2'")
    if (fault !== 'pulled cable') hosts.must(['scripts/hosts.sh', fault === 'power cut' ? 'kill' : 'shut-down', host])
    const witness = host === 'host1' ? 'host2' : 'host1'
    const network = '$(docker ps -qf label=com.docker.compose.service=network)'
    await hosts.untilLogged(
      witness,
      network,
      new RegExp(`outage of ${host} has reached the stage "failed"(?!.*outage of ${host})`, 's'),
    )
    await untilServed()
    returnedAt = Date.now()
    if (fault === 'pulled cable') hosts.hosts('heal', host)
    else cluster.boot(host)
    await cluster.untilRecovered()
    await cluster.untilServing()
    await untilServed()
  })
  if (fault !== 'pulled cable')
    assert.equal(restarts(), '0', hosts.type(host, 'docker logs $(docker ps -aqf ancestor=nginx)'))
  const during = visits.filter(({ at }) => at < returnedAt)
  const lastOf = (some: Visit[]) => Math.max(0, ...some.map(({ at }) => at - lostAt)) / 1000
  const failedOf = (some: Visit[]) => some.filter(({ failure }) => failure !== '')
  return {
    requests: visits.length,
    failed: { during: failedOf(during), afterReturn: failedOf(visits.filter(({ at }) => at >= returnedAt)) },
    lastFailure: lastOf(failedOf(during)),
    lastDelay: lastOf(during.filter(({ failure, duration }) => failure !== '' || duration > 1000)),
    longest: Math.max(...visits.map(({ duration }) => duration)) / 1000,
  }
}

export const outcomeText = ({ requests, failed, lastFailure, lastDelay, longest }: Outcome): string =>
  `${failed.during.length} of ${requests} requests failed, and ${failed.afterReturn.length} after the return; ` +
  `last failure at ${lastFailure} s, last delay at ${lastDelay} s, longest request ${longest} s`
