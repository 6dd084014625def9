/** Checks that containers can resolve names, and makes the agent their DNS server on request (decision 31). */
import { existsSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { isatty } from 'node:tty'
import {
  changeDaemonFile,
  copyDaemonFile,
  daemonBackup,
  daemonDnsServers,
  daemonFile,
  daemonText,
  hasLiveRestore,
  restartEffects,
  unlessRefused,
} from '../host/daemon-file.ts'
import { withRegistry } from '../host/daemon-json.ts'
import { isRoot } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { answersDns, hostNameServers } from '../host/name-servers.ts'
import { awaitNetwork } from '../host/network-container.ts'
import { consents, isForPlugin, printError, say } from '../host/terminal.ts'
import { docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { sayFirewallRules } from './firewall-advice.ts'
import { awaitMembership, type ClusterView } from './membership.ts'
import type { JoinPlan } from './plan.ts'
import { lacksUserlandProxy } from './settings.ts'

export interface ContainerDns {
  /** A firewall keeps the containers from reaching the agent. */
  readonly isFirewalled: boolean
  /** Renewed if Docker was restarted. */
  readonly cluster: ClusterView
}

export async function setUpContainerDns(plan: JoinPlan, cluster: ClusterView): Promise<ContainerDns> {
  const { host, options } = plan
  // A missing userland proxy looks like a firewall, and has its own warning.
  const isFirewalled = (await blocksContainers(host)) && (host.usesHostNetwork || !lacksUserlandProxy())
  const before: ContainerDns = { isFirewalled, cluster }
  // Deployed projects do not depend on Docker's DNS servers.
  if (isForPlugin) return before
  if (!options.dockerDns && !(await offerDockerDns(host, before))) return before
  let after = before
  if (!dockerAsksAgent(host)) {
    await useDockerDns(host)
    after = { isFirewalled, cluster: await awaitMembership(plan) }
  }
  if (await lacksNames(host, after)) sayBlocked(host)
  else say('all containers on this host now use the agent for DNS')
  return after
}

/** Asks only if the change would help. @returns whether the user wants the agent as Docker's DNS server */
async function offerDockerDns(host: Installation, dns: ContainerDns): Promise<boolean> {
  if (!(await lacksNames(host, dns))) return false
  if (!dockerAsksAgent(host)) return agreesToDockerDns(host)
  sayBlocked(host)
  return false
}

/** A container asks twice, because the agent may have been busy. */
async function blocksContainers({ dnsBind }: Installation): Promise<boolean> {
  const answers = (network: string): Promise<boolean> => answersDns(dnsBind, 'consul.service.consul', network)
  return !(await answers('bridge')) && (await answers('host')) && !(await answers('bridge'))
}

/** Retries, because the rules come a moment after the network, and the name a moment after an election. */
const lacksNames = async (host: Installation, { cluster, isFirewalled }: ContainerDns): Promise<boolean> =>
  cluster.hasLeader &&
  !isFirewalled &&
  host.hasNetwork &&
  (await awaitNetwork(host)) &&
  !docker`run --rm --network rollcall --dns-opt timeout:2 --entrypoint bash rollcall/network -c
    'until getent hosts consul.service.consul.; do ((SECONDS < 8)) || exit 1; sleep 0.5; done'`.succeeds()

const dockerAsksAgent = ({ dnsBind }: Installation): boolean =>
  docker`run --rm --no-healthcheck --entrypoint grep rollcall/registrator -m1 ^nameserver /etc/resolv.conf`.text() ===
  `nameserver ${dnsBind}`

function sayBlocked(host: Installation): void {
  say(
    `containers in the private network use the agent for DNS, but cannot resolve names; a firewall might be blocking ${host.dnsBind}`,
  )
  sayFirewallRules(host)
}

export function agreesToDockerDns({ dnsBind }: Installation): boolean {
  say(
    `containers in the private network cannot resolve names yet. To fix this, the agent (${dnsBind}) must be set as the DNS server in ${daemonFile}, and Docker must be restarted. Projects that you deploy with "docker rollcall" do not need this`,
  )
  if (isatty(0) && isatty(1) && isRoot()) {
    say(`warning: answering yes ${restartEffects()}`)
    if (consents('join: change the file and restart Docker now?')) return true
  }
  say(
    `Docker was not changed. To make the change later, run "scripts/join.sh --docker-dns" as root, which ${restartEffects()}. Until then, start containers with --dns ${dnsBind}`,
  )
  return false
}

async function useDockerDns(host: Installation): Promise<void> {
  const settings =
    unlessRefused(() => withRegistry(daemonText(), host.dnsBind, host.setting('RECURSOR'), hostNameServers(host))) ??
    fail(`${daemonFile} was not changed; see the error above`)
  if (settings.dns.length === 1)
    printError(
      'join: warning: this host has no DNS server that containers can reach, so they cannot resolve any names while the agent is down',
    )
  mkdirSync(dirname(daemonFile), { recursive: true })
  // A run that was interrupted before the restart has made the backup already.
  const hasBackup = existsSync(daemonBackup) && daemonDnsServers().includes(host.dnsBind)
  if (!hasBackup && !copyDaemonFile(daemonBackup, daemonText()))
    fail(`${daemonFile} was not changed, because it could not be saved as ${daemonBackup}; see the error above`)
  say(`setting "dns" in ${daemonFile}, and restarting Docker. The previous file is saved as ${daemonBackup}`)
  const failure = await changeDaemonFile(`${JSON.stringify(settings, null, 2)}\n`, () => dockerAsksAgent(host))
  if (failure)
    fail(
      `${failure} Docker might be installed as a snap, or be started with --dns or --config-file. Set ${host.dnsBind} as its first DNS server manually`,
    )
  if (!hasLiveRestore()) return
  if (host.container('network')) docker`restart ${host.container('network')}`.must()
  say(
    'running containers were not restarted (live-restore); each container will use the agent for DNS after its next restart',
  )
}
