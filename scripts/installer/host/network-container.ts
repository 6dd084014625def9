/** Runs the programs of the image rollcall/network. */
import { type Command, command, docker, type Outcome, when } from '../lib/command.ts'
import { wordsOf } from '../lib/text.ts'
import { within } from '../lib/waiting.ts'
import { environmentOf, hasImage, inspect, showLog } from './engine.ts'
import type { Installation } from './installation.ts'
import { say } from './terminal.ts'

export const hasTunnel = (): boolean => command`ip link show dev rollcall`.succeeds()
export const hasDockerNetwork = (): boolean => docker`network ls -q --filter label=rollcall.network=yes`.text() !== ''
const socketOf = (host: Installation): string => host.setting('DOCKER_SOCKET') || '/var/run/docker.sock'

export const networkVolume = ({ project }: Installation, kind: string): string =>
  docker`volume ls -q --filter label=com.docker.compose.project=${project} --filter label=com.docker.compose.volume=network-${kind}`.must()

/** The last error of the program. */
export const reasonOf = ({ all }: Outcome): string =>
  all.split('registrator: ').at(-1) || 'the program printed no reason'

/** The command has the volumes and options of the service's container, or else those of network.yml. @param options for `docker run` */
export function networkCommand(host: Installation, args: string[], options: string[] = []): Command {
  const container = host.container('network')
  const mountOf = (kind: string) => wordsOf(networkVolume(host, kind)).map((volume) => ['-v', `${volume}:/${kind}`])
  const access = container
    ? [
        '--volumes-from',
        container,
        environmentOf(container).map((each) => when(each.startsWith('NETWORK_'), '-e', each)),
      ]
    : ['-v', `${socketOf(host)}:/var/run/docker.sock`, mountOf('data'), mountOf('credentials')]
  const flags = container
    ? wordsOf(inspect(container, '{{join .Config.Cmd " "}}'))
    : ['-token-file=/credentials/token', `consul://127.0.0.1:${host.usesHostNetwork ? 8500 : 8400}`]
  return docker`run --rm --network host --userns=host --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW --read-only --tmpfs /run ${access}
    --security-opt label=disable -v /run:/host/run -e XTABLES_LOCKFILE=/host/run/xtables.lock ${options} rollcall/network ${args} ${flags}`
}

/** Whether containers can be started in the private network. */
export async function awaitNetwork(host: Installation): Promise<boolean> {
  if (
    await within(
      30,
      () => command`ip link show up dev rollcall`.text() !== '' && docker`network inspect rollcall`.succeeds(),
    )
  )
    return true
  showLog(host.container('network'), 5)
  say(
    'the private network is not ready yet; see the log of the network container above. That container will keep trying',
  )
  return false
}

export const hasRecovery = (): boolean =>
  docker`ps -aq --filter name=^/?rollcall-recovery$ --filter label=rollcall.settings`.text() !== ''

export const recoveryCommand = (host: Installation, action: string, ...args: string[]): Command =>
  docker`run --rm --network none --userns host --security-opt label=disable -v /:/host --entrypoint node rollcall/network
    /usr/local/lib/rollcall/recovery.mjs ${action} ${socketOf(host)} ${args}`

/** Gives the container that makes and receives backups the current image. */
export async function updateRecovery(host: Installation): Promise<void> {
  // Docker would pull a missing image.
  if (!hasImage('rollcall/network')) return
  const { ok, all } = await recoveryCommand(host, 'update').start()
  if (!ok)
    say(
      `warning: could not start the container rollcall-recovery: ${all}. Run "docker rollcall backup now" for a project with backups`,
    )
}
