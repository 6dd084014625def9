/** Starts and removes Traefik's sidecar containers. They are no services of the Compose project, so a label has a hash of their settings. */
import { existsSync } from 'node:fs'
import { type Command, command, docker, when } from '../lib/command.ts'
import { entryFiles } from '../lib/entry-settings.ts'
import { fail } from '../lib/errors.ts'
import { sha256, shellQuoted } from '../lib/text.ts'
import { imageId, inspect } from './engine.ts'
import type { Installation } from './installation.ts'
import { say } from './terminal.ts'

export const traefikContainer = 'rollcall-traefik'
/** These two containers exist only while Traefik is being replaced. */
export const nextTraefikContainer = 'rollcall-traefik-next'
export const previousTraefikContainer = 'rollcall-traefik-previous'
export const companionContainer = 'rollcall-entry'
export const floatingContainer = 'rollcall-floating-ip'
/** Holds the address that a provider routes to one of the entry hosts. */
export const addressContainer = 'rollcall-entry-address'
export const proxyNetwork = 'rollcall-proxy'
/** Docker publishes a container's ports in the network whose name sorts first (`join/traefik-ports.ts`). */
export const ipv6Network = '0-rollcall-ipv6'

export const entryPath = ({ root }: Installation, file: keyof typeof entryFiles): string =>
  `${root}/compose/${entryFiles[file]}`

/** The arguments of `docker run`, up to the command of entry.mjs. As root, the image `entry` must read another user's token. */
export const entryProgram = (
  host: Installation,
  image: 'registrator' | 'entry',
  agent: string,
  options: Command,
): Command =>
  command`--read-only --tmpfs /tmp --tmpfs /run --cap-drop ALL --security-opt no-new-privileges:true --security-opt label=disable
    --no-healthcheck --log-driver json-file --log-opt max-size=10m -e CONSUL_HTTP_ADDR=${agent} -e ROLLCALL_HOST=${host.name} ${options}
    ${when(image === 'entry', command`--userns host --cap-add DAC_OVERRIDE`)}
    ${when(host.isSecure, command`--userns host -v ${host.project}_registrator-credentials:/credentials:ro -e CONSUL_HTTP_TOKEN_FILE=/credentials/token`)}
    --entrypoint /usr/local/bin/init rollcall/${image} 'INT TERM'
    node --disable-sigusr1 --max-semi-space-size=1 --optimize-for-size --no-concurrent-sparkplug --no-concurrent-recompilation
    /usr/local/lib/rollcall/entry.mjs`

export const floatingProgram = (host: Installation): Command =>
  entryProgram(host, 'entry', '127.0.0.1:8400', command`--network host --cap-add NET_ADMIN --cap-add NET_RAW`)

/** @returns the label for a new container, or undefined if the container runs with these settings */
export function changedSettings(container: string, image: string, ...settings: unknown[]): string | undefined {
  const hash = sha256(`${settings.join(' ')}\n${imageId(image)}\n`)
  const state = inspect(container, '{{.State.Status}} {{index .Config.Labels "rollcall.settings"}}')
  return state === `running ${hash}` ? undefined : `rollcall.settings=${hash}`
}

export function replaceSidecar(name: string, label: string, args: Command): void {
  removeSidecar(name)
  const { ok, errors } = docker`run -d --name ${name} --restart unless-stopped --label ${label} ${args}`.run()
  if (!ok) fail(`${name} did not start: ${errors}`)
}

/** Lets the program finish its work. */
export function removeSidecar(name: string): void {
  if (docker`stop ${name}`.succeeds()) docker`rm -v ${name}`.run()
}

export function withdrawService(host: Installation, id: string): void {
  const token = when(host.isSecure, '-e', 'CONSUL_HTTP_TOKEN_FILE=/data/security/tokens/registrator')
  docker`exec -u 10001 ${token} ${host.container('registry')} registry services deregister -id=${id}`.run()
}

/** Another host takes the address without a failed request. */
export function stopFloatingAddress(host: Installation): void {
  const address = inspect(floatingContainer, '{{index .Config.Labels "rollcall.floating-ip"}}')
  if (!address) return
  removeSidecar(floatingContainer)
  docker`run --rm ${floatingProgram(host)} release-address ${address}`.run()
}

export const entryContainers = (): string[] =>
  docker`ps -a --filter name=^/?(${companionContainer}|${floatingContainer}|${addressContainer})$ --format {{.Names}}`.lines()

export function removeEntryPoint(host: Installation): void {
  if (!docker`network inspect ${proxyNetwork}`.succeeds() && entryContainers().length === 0) return
  stopFloatingAddress(host)
  removeSidecar(companionContainer)
  withdrawService(host, floatingContainer)
  withdrawService(host, companionContainer)
  docker`network disconnect ${proxyNetwork} ${traefikContainer}`.run()
  docker`network rm ${proxyNetwork}`.run()
}

/** The certificates stay in their volume. */
export function removeTraefik(host: Installation): void {
  removeEntryPoint(host)
  removeSidecar(addressContainer)
  docker`rm -fv ${nextTraefikContainer} ${previousTraefikContainer} ${traefikContainer}`.run()
  docker`network rm ${ipv6Network}`.run()
}

/** A copy may be the user's only copy. */
export function sayKeptSecrets(
  host: Installation,
  used: { hook?: string; hookSettings?: string; dnsCredentials?: string } = {},
): void {
  for (const [file, title] of [
    ['hook', 'entry hook'],
    ['hookSettings', "file with the hook's settings"],
    ['dnsCredentials', 'file for DNS challenges'],
  ] as const)
    if (!used[file] && existsSync(entryPath(host, file)))
      say(
        `kept the unused ${title}, which may contain a secret. To delete it: rm ${shellQuoted(entryPath(host, file))}`,
      )
}
