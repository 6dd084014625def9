/** Provides the images, and starts the Compose project. */
import { hasStandby } from '../host/dns-standby.ts'
import { hasImage, holderOf, inspect, isRunning } from '../host/engine.ts'
import { provideImages } from '../host/images.ts'
import type { Installation } from '../host/installation.ts'
import { say, sayDetail } from '../host/terminal.ts'
import { command, docker, onTerminal, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { isSecured, type JoinPlan } from './plan.ts'

const demos = ['app', 'client']

export async function provideNeededImages({ host, profiles, joinIp }: JoinPlan, needsEntry: boolean): Promise<void> {
  const imagesFor = (names: string[]): string[] => [
    'registry',
    'registrator',
    ...names.map((name) => `distributed_${name}`),
  ]
  const hasImagesFor = (names: string[]): boolean => hasImage(...imagesFor(names).map((name) => `rollcall/${name}`))
  const enabled = demos.filter((name) => profiles.includes(name))
  // The other hosts of the demo may get their images from the first host. A host that has loaded its images may be unable to build more.
  const needed = imagesFor(
    !joinIp && enabled.length > 0 && (hasImagesFor(demos) || !hasImagesFor(enabled)) ? demos : enabled,
  )
  if (host.hasNetwork) needed.push('network')
  if (needsEntry) needed.push('entry')
  if (!(await provideImages(host, needed))) say('the build failed (see above); continuing with the existing images')
}

/** @param isConfirmed the user has agreed to a restart of the agent */
export async function upgradeIfOutdated(plan: JoinPlan, isConfirmed: boolean): Promise<void> {
  const { host } = plan
  const { agent } = host
  // A stopped agent must not start before it is secured.
  if (!agent || (isSecured(plan) && !isRunning(agent))) return
  const isOutdated = host.isOutdated('registry') || hasStandby() || (host.isInTunnel && host.isOutdated('network'))
  if (
    isOutdated &&
    !(await command`${host.root}/scripts/upgrade.sh --no-build ${when(isConfirmed, '--yes')}`.start(onTerminal)).ok
  )
    fail('')
}

export async function startContainers(host: Installation, ...services: string[]): Promise<void> {
  const output = await host.up('-d', ...services)
  if (output === undefined) return
  const conflicts = output.match(/^.*(address already in use|port is already allocated).*/gm) ?? []
  const [taken, port = ''] =
    /[\d.]+:(\d+)/.exec(conflicts.join('\n')) ?? fail('could not start the containers; see the error above')
  const holder = holderOf(port)
  if (port === '8501')
    fail(
      `${holder || 'another process'} is using ${taken}, which the agent needs for HTTPS; set HTTPS_PORT to a free port in compose/.env, then run this script again`,
    )
  const resolver = /^(named|dnsmasq)/.exec(holder)?.[0].replace('named', 'bind')
  if (resolver)
    fail(
      `${holder} is using ${taken}, which the agent needs for DNS. Run "scripts/host-dns.sh ${resolver} --apply" to free that address and forward .consul queries to the agent, then run this script again`,
    )
  if (holder) fail(`${holder} is using ${taken}; stop it or move it to another port, then run this script again`)
  fail(`another process is using ${taken}; run "ss -lntup" as root to identify it`)
}

export async function startProject({ host, profiles }: JoinPlan): Promise<void> {
  sayDetail(`starting: ${host.compose} up -d, in compose/`)
  await startContainers(host)
  const agent =
    host.container('registry') ||
    fail(`"${host.compose} up -d" did not start the agent; run "${host.compose} ps" in compose/ for details`)
  // An interrupted leave.sh has disabled restarts.
  if (inspect(agent, '{{.HostConfig.RestartPolicy.Name}}') === 'no')
    docker`update --restart=unless-stopped ${agent}`.must()
  // Compose ignores the services of disabled profiles, so their containers would keep running.
  for (const name of demos.filter((each) => !profiles.includes(each))) {
    const unwanted =
      docker`ps -aq --filter label=com.docker.compose.project=${host.project} --filter label=com.docker.compose.service=distributed_${name}`.lines()
    if (unwanted.length === 0) continue
    say(`removing distributed_${name}, which is no longer enabled on this host`)
    docker`stop ${unwanted}`.must()
    docker`rm -v ${unwanted}`.must()
  }
}
