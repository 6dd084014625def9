/** A cluster inside the tunnel, on the hosts of `Internet`: `vps` creates the cluster, and the other hosts join from behind NAT. */
import assert from 'node:assert/strict'
import { type NetworkPath, readPathReport } from 'registry/network-paths'
import { type CommandResult, root, until } from '../hosts.ts'
import { type DockerMachine, Internet, publicAddresses } from './internet.ts'

const peerProgram = `${root}/test/docker/nat/peer.ts`

/** A service of a Compose file that runs peer.ts. */
export const peerService = { image: 'node:26-bookworm-slim', init: true, entrypoint: ['node', '/peer.mts'] }

export class TunnelCluster extends Internet {
  /** The hosts that have joined. */
  readonly members: DockerMachine[] = []
  managementToken = ''

  /** Starts `vps`, `nas` and these hosts, and waits until all of them reach each other. */
  async start(...more: DockerMachine[]): Promise<void> {
    await this.up(...more)
    await this.found()
    await Promise.all((['nas', ...more] as const).map((machine) => this.join(machine)))
    await this.untilConnected()
  }

  /** Creates the cluster on `vps`, which then accepts hosts. @returns all that join.sh printed */
  async found(): Promise<string> {
    const output = await this.type('vps', `JOIN_FILES_PORT=8510 ${this.script('vps', 'join.sh --tunnel --name vps')}`)
    this.managementToken = /Management token.*: (\S+)/.exec(output)?.[1] ?? assert.fail(output)
    this.members.push('vps')
    return output
  }

  /** The command with which that host joins, with a new join token. */
  async joinCommand(machine: DockerMachine): Promise<string> {
    const token = await this.registry('vps', 'secure join-token -token-only')
    const endpoint = machine === 'cloud' ? ` --public-ip ${publicAddresses.cloud}` : ''
    return this.script(
      machine,
      `join.sh --secure ${publicAddresses.vps} ${token} --tunnel --name ${machine}${endpoint}`,
    )
  }

  async join(machine: DockerMachine, options = ''): Promise<string> {
    const output = await this.type(machine, `${await this.joinCommand(machine)} ${options}`)
    this.members.push(machine)
    return output
  }

  /** Runs the host's `registry` command with the management token. */
  tryRegistry(machine: DockerMachine, words: string): Promise<CommandResult> {
    return this.try(machine, `CONSUL_HTTP_TOKEN=${this.managementToken} /usr/local/bin/registry ${words}`)
  }

  /** @returns the standard output of a `registry` command that must succeed */
  async registry(machine: DockerMachine, words: string): Promise<string> {
    const { code, output, stdout } = await this.tryRegistry(machine, words)
    assert.equal(code, 0, `${machine}$ registry ${words}\nexit ${code}: ${output}`)
    return stdout
  }

  /** Sends a request with the management token to the host's agent, which is cheaper than a command. */
  async request<T>(machine: DockerMachine, path: string, curlOptions = ''): Promise<T> {
    const curl = `curl -fsS --noproxy '*' --max-time 20 -H 'X-Consul-Token: ${this.managementToken}' ${curlOptions}`
    return JSON.parse(await this.type(machine, `${curl} 'http://127.0.0.1:8400/v1/${path}'`)) as T
  }

  /** Fails unless a write through that host's agent succeeds. */
  write(machine: DockerMachine): Promise<boolean> {
    return this.request(machine, `kv/written-by/${machine}`, '-X PUT -d yes')
  }

  /** The addresses with which the host's agent answers. */
  async resolve(machine: DockerMachine, name: string): Promise<string[]> {
    return (await this.try(machine, `dig +short +time=2 +tries=1 @172.17.0.1 ${name}`)).stdout.match(/^[\d.]+$/gm) ?? []
  }

  tunnelAddress(machine: DockerMachine): Promise<string> {
    return this.type(machine, `sed -n 's/^PUBLIC_IP=//p' ${this.folder}/${machine}/compose/.env`)
  }

  /** The path as `from` reports it. */
  async path(from: DockerMachine, to: DockerMachine): Promise<NetworkPath | undefined> {
    type Services = Record<string, { Service: string; Meta: Record<string, string> }>
    const services = Object.values(await this.request<Services>(from, 'agent/services'))
    return readPathReport(services.find(({ Service }) => Service === 'rollcall-network')?.Meta).paths.get(to)
  }

  async untilPath(from: DockerMachine, to: DockerMachine, kind: NetworkPath['kind']): Promise<void> {
    await until(`the path from ${from} to ${to} is ${kind}`, async () => (await this.path(from, to))?.kind === kind)
  }

  /** Whether a ping through the tunnel gets its answer. */
  async reaches(from: DockerMachine, to: DockerMachine): Promise<boolean> {
    return (await this.try(from, `ping -c1 -W2 ${await this.tunnelAddress(to)}`)).code === 0
  }

  async untilConnected(machines: readonly DockerMachine[] = this.members): Promise<void> {
    for (const [at, from] of machines.entries())
      for (const to of machines.slice(at + 1)) await until(`${from} reaches ${to}`, () => this.reaches(from, to))
  }

  /** Starts peer.ts in the network `rollcall`, as the container and service `peer-HOST`. @returns its address */
  async startPeer(machine: DockerMachine, dockerOptions = ''): Promise<string> {
    const name = `peer-${machine}`
    const options = `--name ${name} -e SERVICE_NAME=${name} --expose 8000 --restart always --init --network rollcall`
    await this.type(
      machine,
      `docker run -d ${options} ${dockerOptions} -v ${peerProgram}:/peer.mts:ro ${peerService.image} node /peer.mts`,
    )
    await this.hosts.untilLogged(this.id(machine), name, /listening/)
    return this.type(machine, `docker inspect --format '{{.NetworkSettings.Networks.rollcall.IPAddress}}' ${name}`)
  }

  /** Runs a client command of peer.ts in a container. */
  fromContainer(machine: DockerMachine, container: string, words: string): Promise<CommandResult> {
    return this.try(machine, `docker exec ${container} node /peer.mts ${words}`)
  }
}
