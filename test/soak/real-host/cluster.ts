/** The hosts of the run: host1 and host2 are simulated, and host3 is the virtual machine. All state is on disk, so a later run can continue. */
import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { addresses, type CommandResult, composeConfig, type HostName, names } from '../../docker/hosts.ts'
import { PrivateHosts } from '../../docker/private-hosts.ts'
import { startPublicResolver } from '../../docker/public-resolver.ts'
import { startSshServer, writeSshFiles } from '../../docker/ssh-servers.ts'
import { buildEntryImage, importTraefik } from '../../docker/traefik.ts'
import { VirtualMachine } from './virtual-machine.ts'

export const network = new PrivateHosts('real-host')
export const { hosts } = network
export const sshFolder = network.script('host1', '../ssh')
export const machine = new VirtualMachine(hosts, sshFolder)
let resolver: ChildProcess | undefined

export async function startHosts(keepsHosts: boolean): Promise<void> {
  hosts.environment.DOCKER_CONFIG = composeConfig()
  if (!keepsHosts || !machine.exists) {
    network.down()
    network.up()
    writeSshFiles(hosts, sshFolder, addresses)
    for (const host of ['host1', 'host2'] as const) startSshServer(hosts, sshFolder, host)
    importTraefik(hosts, ['host1', 'host3'])
    buildEntryImage(hosts)
    adaptImagesToEmulation()
    machine.create()
  }
  resolver = await startPublicResolver(hosts.set)
  await machine.powerOn()
}

/** With the default timeouts, the other hosts would suspect the machine all the time. Docker's health checks would keep it busy. */
function adaptImagesToEmulation(): void {
  const extend = (host: HostName, image: string, instruction: string) =>
    hosts.type(
      host,
      `printf '%s\\n' 'FROM ${image}' '${instruction}' | DOCKER_BUILDKIT=0 docker build -q -t ${image} -f - test/soak/real-host`,
    )
  for (const host of names) extend(host, 'rollcall/registry', 'COPY slow-machine.json /etc/rollcall/')
  for (const image of ['rollcall/registry', 'rollcall/registrator']) extend('host3', image, 'HEALTHCHECK NONE')
}

export function stopHosts(keepsHosts: boolean): void {
  resolver?.kill()
  if (!keepsHosts) network.down()
  else
    console.log(`To log in: ip netns exec ${hosts.set}-switch ${sshFolder}/bin/ssh host3
To remove the hosts: ROLLCALL_HOSTS=${hosts.set} scripts/hosts.sh down`)
}

/** Runs a shell command as root. Does not throw when the command fails. */
export function attempt(host: HostName, command: string): CommandResult {
  const result = host === 'host3' ? machine.run(command) : hosts.try(host, command)
  if (process.env.VERBOSE) console.log(`${new Date().toISOString()} ${host}$ ${command}\n${result.output}`)
  return result
}

/** Runs a shell command that must succeed. @returns its trimmed output */
export function run(host: HostName, command: string): string {
  const { code, output } = attempt(host, command)
  assert.equal(code, 0, `${host}$ ${command}\nexit ${code}: ${output}`)
  return output
}

/** Runs a Docker command on the host's own engine, whichever context is selected. */
export const docker = (host: HostName, args: string): string => run(host, `docker -H unix:///run/docker.sock ${args}`)

export function writeFile(host: HostName, path: string, content: string): void {
  run(host, `install -D -m 644 /dev/stdin ${path} <<'END'\n${content}\nEND`)
}

type SavedValue = 'token' | 'inventory'
export const save = (name: SavedValue, value: string): void => writeFileSync(`${hosts.disk('host3')}/${name}`, value)
export const saved = (name: SavedValue): string => readFileSync(`${hosts.disk('host3')}/${name}`, 'utf8')

export const withToken = (command: string): string => `CONSUL_HTTP_TOKEN=${saved('token')} ${command}`
