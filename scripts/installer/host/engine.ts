/** Questions to this host's Docker engine. */
import { parseListener } from '../lib/addresses.ts'
import { type Command, command, docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { hostTexts } from '../lib/scripts.ts'
import { lastLine, wordsOf } from '../lib/text.ts'
import { hasProgram } from './files.ts'

/** @returns the Compose command */
export function requireDocker(): Command {
  const { DOCKER_HOST, COMPOSE } = process.env
  if (!hasProgram('docker'))
    fail(
      'the docker command is not installed; on Debian, run: apt-get install -y docker.io (add docker-cli on Debian 13 or later)',
    )
  const { ok, errors } = docker`version`.run()
  if (!ok) fail(`cannot use the Docker daemon at ${DOCKER_HOST || '/var/run/docker.sock'}: ${lastLine(errors)}`)
  const compose = command`${wordsOf(COMPOSE || 'docker compose')}`
  if (command`${compose} version`.succeeds()) return compose
  if (COMPOSE) fail(`cannot run the command in COMPOSE="${COMPOSE}"`)
  if (hasProgram('docker-compose')) return command`docker-compose`
  fail(
    'Docker Compose is not installed; on Debian, run: apt-get install -y docker-compose (or docker-compose-plugin if you use the Docker apt repository)',
  )
}

export function checkRequirements(wantsNetwork = false): void {
  const { ok, all } = command`sh -c ${hostTexts.requirements} sh ${wantsNetwork ? '--network' : []}`.run()
  if (!ok) fail(all)
}

/** Empty if there is no such container. */
export const inspect = (container: string, format: string): string =>
  docker`inspect --format ${format} ${container}`.text()
export const inspectImage = (image: string, format: string): string =>
  docker`image inspect --format ${format} ${image}`.text()
export const imageId = (image: string): string => inspectImage(image, '{{.Id}}')
export const hasImage = (...images: string[]): boolean => docker`image inspect ${images}`.succeeds()
export const isRunning = (container: string): boolean => inspect(container, '{{.State.Running}}') === 'true'
export const keepsRestarting = (container: string): boolean => Number(inspect(container, '{{.RestartCount}}')) >= 3
export const environmentOf = (container: string): string[] =>
  inspect(container, '{{range .Config.Env}}{{println .}}{{end}}').split('\n')
export const removeContainer = (container: string): boolean => docker`rm -fv ${container}`.succeeds()
export const remapsUsers = (): boolean => docker`info --format {{.SecurityOptions}}`.text().includes('name=userns')

export function showLog(container: string, lines = 20): void {
  docker`logs --tail ${lines} ${container}`.run({ stdout: 2, stderr: 2 })
}

/** With userns-remap, only containers with the host's users get its network. The agent's files belong to a remapped user. */
export function hostNetworkOptions(): Command {
  const user = docker`run --rm --network none --userns=host --entrypoint stat rollcall/registry -c --user=%u:%g /data`
  return command`--network=host --userns=host ${remapsUsers() ? user.must() : []}`
}

/** The container or program that uses the port, such as "dnsmasq (process 12)". Empty if that is unknown. */
export function holderOf(port: string | number): string {
  const containers = docker`ps --filter publish=${port} --format {{.Names}}`.lines()
  if (containers.length > 0) return `the container ${containers.join(' ')}`
  const programs = command`ss -Hlntup 'sport = :${port}'`.lines().flatMap((line) => parseListener(line).program || [])
  return [...new Set(programs)].sort().join(',')
}

/** Whether a program listens on the port, at this address or at all addresses. */
export const isTaken = (protocols: string[], port: string | number, address = 'any'): boolean =>
  command`ss -Hlntu 'sport = :${port}'`
    .lines()
    .map(parseListener)
    .some((each) => protocols.includes(each.protocol) && (address === 'any' || [address, 'any'].includes(each.address)))
