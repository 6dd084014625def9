/** `network add-device` and `network remove-device`: laptops and phones in the private network. */
import { generateKeyPairSync } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type DeviceShape, isWireGuardKey, networkRange } from '../../api/network-peers.ts'
import { UnexpectedAnswer } from '../../client/client.ts'
import { isStandardOutput, writeUserFile } from '../../client/node/user-file.ts'
import type { NetworkHost } from '../../diagnosis/network-hosts.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { addressText } from '../../io/address.ts'
import { parseIp } from '../../lib/ip.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { defineCommand, type Invocation, tooManyArguments, WrongUsage } from '../command.ts'
import { containerAdvice } from '../container-advice.ts'
import { type NetworkListing, readNetwork } from './shared/network-listing.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'

/** Fits relayed paths and mobile networks. */
const deviceMtu = 1280
/** In seconds. WireGuard's recommendation for peers behind NAT. */
const keepAliveInterval = 25

export const addDevice = defineCommand({
  usage: 'network add-device [options] NAME',
  help: `Creates a key pair and prints a WireGuard configuration for a laptop or phone. On a terminal, the command also
shows the configuration as a QR code. The cluster stores only the public key, so you cannot display the
configuration again. Requires the permission operator:write.

    $ registry network add-device -output=rollcall.conf laptop
    $ registry network add-device -host=vps -endpoint=vpn.example.com phone`,
  flags: [
    stringFlag(
      'host',
      'name',
      'Host that the device connects to. Default: this host if it has a public endpoint, or else another host that has a public endpoint.',
    ),
    stringFlag(
      'endpoint',
      'address[:port]',
      "IP address or DNS name at which the device reaches the host. Default: the host's endpoint.",
    ),
    stringFlag(
      'output',
      'path',
      'Write the configuration to this new file, which only you can read. Default: "-", standard output.',
      { default: '-' },
    ),
    booleanFlag('qr', 'Show the QR code on standard error. Default: true if the configuration goes to a terminal.'),
  ],
  async run(call) {
    const { client, flags, err } = call
    const name = deviceName(call)
    const given = flags.endpoint === undefined ? undefined : parseGivenEndpoint(flags.endpoint)
    if (flags.output === '') throw new WrongUsage('-output: expected a file name or "-", received an empty value')
    const file = flags.output === '-' || (await isStandardOutput(flags.output)) ? undefined : flags.output
    if (file !== undefined && existsSync(file)) {
      throw new Error(`${file} already exists and may contain another key; remove the file, or choose another name`)
    }
    const network = await readNetwork(client)
    const host = chooseHost(network, flags.host)
    const endpoint = endpointOf(host, given)
    checkEntry(host, endpoint)
    const { publicKey, privateKey } = newKeyPair()
    const device = await client.network.addDevice(name, { PublicKey: publicKey, Host: host.name }).catch(throwRefusal)
    const text = configuration(privateKey, device, host, endpoint)
    if (file === undefined) call.outRaw(text)
    else await saveConfiguration(call, name, file, text)
    if (call.isGiven('qr') ? flags.qr : call.isTerminal && file === undefined) {
      const { qrCodeLines } = await import('../qr-code.ts')
      err(['', ...qrCodeLines(`${text}\n`).map(call.style.err.whiteOnBlack), ''])
    }
    err([
      `Added the device ${name} with the address ${device.Address}. The device connects to ${host.name} at ${endpoint} (UDP).`,
      'Keep the configuration secret. On the device, import it into the WireGuard app, or run "wg-quick up ./FILE.conf".',
      `Then open the web UI at http://${host.tunnelAddress}:8500/ui/`,
    ])
    if (file !== undefined && (await call.isInContainer?.())) err(containerAdvice(call.calledAs, 'network add-device'))
    return 0
  },
})

export const removeDevice = defineCommand({
  usage: 'network remove-device [options] NAME',
  help: `The device's host drops the key within seconds, which also ends open connections. Requires the permission
operator:write.

    $ registry network remove-device laptop`,
  flags: [],
  async run(call) {
    const name = deviceName(call)
    if (!(await rollcallOnly(call.client.network.removeDevice(name)))) {
      throw new Error(`there is no device "${name}"; run "registry network" to list the devices`)
    }
    call.out(`Removed the device ${name}.`)
    return 0
  },
})

function deviceName(call: Pick<Invocation, 'args'>): string {
  const [name] = call.args
  if (call.args.length > 1) tooManyArguments(call, '1')
  if (!name) throw new WrongUsage('Missing NAME: specify a name for the device, such as "laptop"')
  return name
}

/** The agent's reasons are complete sentences, so their status code is left out. */
function throwRefusal(cause: unknown): never {
  const isRefusal =
    cause instanceof UnexpectedAnswer && cause.status !== 403 && !cause.text.includes('No cluster leader')
  throw isRefusal ? new Error(cause.text, { cause }) : cause
}

interface GivenEndpoint {
  host: string
  port: number | undefined
}

function parseGivenEndpoint(text: string): GivenEndpoint {
  if (parseIp(text) !== undefined) return { host: text, port: undefined }
  const [, bracketed, plain = '', port] = /^(?:\[(.+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text) ?? []
  const host = bracketed ?? plain
  const isDnsName = /^(?![\d.]+$)(?:[a-z\d][a-z\d-]{0,62}(?:\.|$))+$/i.test(plain) && plain.length <= 253
  if ((!isDnsName && parseIp(host) === undefined) || Number(port) === 0 || Number(port) > 65535) {
    throw new WrongUsage(
      `-endpoint: expected an IP address or a DNS name with an optional port from 1 to 65535, such as vpn.example.com:51820, received ${JSON.stringify(text)}`,
    )
  }
  return { host, port: port === undefined ? undefined : Number(port) }
}

function chooseHost({ hosts, entries, status }: NetworkListing, wanted: string | undefined): NetworkHost {
  if (hosts.length === 0) {
    throw new Error(
      status.ResultsFilteredByACLs
        ? 'the token may not read the hosts of the private network; set CONSUL_HTTP_TOKEN to the management token, or to a token with operator:write that may read nodes and services'
        : 'no host is on a private network; to create the network, run "scripts/join.sh --secure --network" on each host',
    )
  }
  const names = hosts.map(({ name }) => name).join(', ')
  if (wanted !== undefined) {
    const host = hosts.find(({ name }) => name === wanted)
    if (host === undefined)
      throw new Error(`-host: expected a host of the private network (${names}), received "${wanted}"`)
    return host
  }
  const isRunning = ({ name }: NetworkHost): boolean =>
    entries.some(({ Node, Checks }) => Node.Node === name && Checks.every(({ Status }) => Status !== 'critical'))
  const reachable = hosts.filter(({ endpoint }) => endpoint !== undefined)
  const host = reachable.find(({ name }) => name === status?.Agent) ?? reachable.find(isRunning)
  if (host !== undefined) return host
  throw new Error(
    `no running host has a public endpoint. Choose a host with -host (${names}), and set -endpoint to an address at which the device reaches that host`,
  )
}

function endpointOf({ name, endpoint, port }: NetworkHost, given: GivenEndpoint | undefined): string {
  // A router may forward another port than the port on which the host listens.
  const publicPort = Number(endpoint?.split(':').at(-1) ?? port)
  if (given !== undefined) return addressText({ host: given.host, port: given.port ?? publicPort })
  if (endpoint !== undefined) return endpoint
  throw new Error(
    `${name} is behind NAT. Choose a host that has a public endpoint, or forward UDP port ${port} to ${name} and set -endpoint to the router's address`,
  )
}

/** In Base64, as WireGuard writes keys. */
function newKeyPair(): { publicKey: string; privateKey: string } {
  const { publicKey, privateKey } = generateKeyPairSync('x25519', {
    publicKeyEncoding: { type: 'spki', format: 'der' },
    privateKeyEncoding: { type: 'pkcs8', format: 'der' },
  })
  // Both encodings end with the 32 bytes of the key (RFC 8410).
  const text = (key: Buffer): string => key.subarray(-32).toString('base64')
  return { publicKey: text(publicKey), privateKey: text(privateKey) }
}

/** wg-quick runs the commands in a configuration as root, so no value from the catalog may add a line. */
function checkEntry({ name, tunnelAddress, publicKey }: NetworkHost, endpoint: string): void {
  if (parseIp(tunnelAddress) && isWireGuardKey(publicKey) && /^[\w.:[\]-]+$/.test(endpoint)) return
  throw new Error(
    `the entry of ${name} in the private network has an invalid subnet, key or address. Restart the network container on that host, or choose another host with -host`,
  )
}

function configuration(privateKey: string, device: DeviceShape, host: NetworkHost, endpoint: string): string {
  return [
    '[Interface]',
    `PrivateKey = ${privateKey}`,
    `Address = ${device.Address}/32`,
    `DNS = ${host.tunnelAddress}`,
    `MTU = ${deviceMtu}`,
    '',
    '[Peer]',
    `PublicKey = ${host.publicKey}`,
    `Endpoint = ${endpoint}`,
    `AllowedIPs = ${networkRange}`,
    `PersistentKeepalive = ${keepAliveInterval}`,
  ].join('\n')
}

/** Removes the device if the file cannot be written, because the private key is then lost. */
async function saveConfiguration({ client }: Invocation, name: string, file: string, text: string): Promise<void> {
  try {
    await writeUserFile(file, `${text}\n`)
  } catch (cause) {
    const outcome = await client.network.removeDevice(name).then(
      () => 'The device was not added',
      () => `Run "registry network remove-device ${shellWord(name)}" before you try again`,
    )
    throw new Error(`cannot write ${file}: ${(cause as Error).message}. ${outcome}`, { cause })
  }
}
