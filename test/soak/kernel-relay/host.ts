/**
 * The part of `registrator network` that needs neither Docker nor an agent: applies the plan of one host, and then chooses its paths.
 *
 *   host.ts NAME      reads the lines `NAME SUBNET PUBLIC-KEY ADDRESS MAC [ENDPOINT]` from /run/hosts, and the key from /run/NAME.key
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { Log } from '../../../registrator/src/log.ts'
import type { HostEntry } from '../../../registrator/src/network/host-entries.ts'
import { initialState, plan } from '../../../registrator/src/network/host-plan.ts'
import { HostTools } from '../../../registrator/src/network/host-tools.ts'
import { bridge } from '../../../registrator/src/network/kernel-state.ts'
import type { Command } from '../../../registrator/src/network/network-plan.ts'
import { lanAsMeta } from '../../../registrator/src/network/paths/lan.ts'
import { PathMonitor } from '../../../registrator/src/network/paths/path-monitor.ts'
import { parseSubnet } from '../../../registrator/src/subnet.ts'

const name = process.argv[2]
const port = 51820
const log: Log = (level, message) => console.log(`${name} [${level}] ${message}`)
const tools = new HostTools(log)

function entryOf(line: string): HostEntry {
  const [host = '', range = '', publicKey = '', address = '', mac = '', endpoint] = line.split(' ')
  const subnet = parseSubnet(range) ?? assert.fail(line)
  return { host, subnet, publicKey, address, port, meta: lanAsMeta([{ address, mac }]), tunnel: { endpoint } }
}

const entries = readFileSync('/run/hosts', 'utf8').trim().split('\n').map(entryOf)
const own = entries.find(({ host }) => host === name) ?? assert.fail(`no host is named ${name}`)
const others = entries.filter((entry) => entry !== own)

async function missingCommands(): Promise<Command[]> {
  const state = await tools.state()
  const kernel = { ...state, tunnel: state.tunnel ?? (await tools.makeTunnel()) }
  const settings = { port, mtu: 1340, privateKeyFile: `/run/${name}.key`, publicKey: own.publicKey, dns: undefined }
  const docker = { guests: [], needsMasquerade: false, dockerBridges: [bridge] }
  const cluster = { own, others, devices: [], downHosts: new Set<string>() }
  return plan({ ...settings, ...docker, ...cluster, kernel, now: Date.now() / 1000 }, initialState).commands
}

for (const command of await missingCommands()) await tools.execute(command)
assert.deepEqual(await missingCommands(), [], 'the plan must recognize its result in the kernel')
const paths = new PathMonitor({ tools, log, port, wake: () => {} })
paths.follow({ own, others, devices: [] })
// The health check does this in the real process.
setInterval(async () => paths.noteEndpoints((await tools.state()).tunnel?.peers ?? []), 10_000)
