/** The virtual machine runs a service with each kind of failover, and host2 stands by. Both services report to a logger on host1. */
import assert from 'node:assert/strict'
import type { Ownership } from 'registry/ownership'
import { timing } from '../../../../compose/core/src/model/failover/ownership-machine.ts'
import { type HostName, until } from '../../../docker/hosts.ts'
import { docker, hosts, machine, run, sshFolder, withToken, writeFile } from '../cluster.ts'

type Service = 'plain' | 'exclusive'

const directory = '/var/local/jobs'
const bannedAddress = '192.0.2.7'
const hasFence = (): boolean => run('host3', 'nft list tables').includes('rollcall_fence')
const ownershipOf = (service: Service): Ownership =>
  JSON.parse(run('host1', withToken(`registry kv get rollcall/deploy/failover/jobs/${service}`)))

export function failoverTests(): void {
  it('the standby is armed behind ufw', async () => {
    // Services stay on the host on which they first ran.
    deploy(() => ({ 'rollcall.host': 'host3' }))
    deploy((mode) => ({ 'rollcall.host': 'host2,host3', 'rollcall.failover': mode }))
    await untilProtected('plain', 'host3')
    await untilProtected('exclusive', 'host3')
    assert.ok(hasFence())
  })

  it('a ban by fail2ban causes no takeover, and the fence is still renewed', async () => {
    await until('fail2ban has started its jail', () => run('host3', 'fail2ban-client status sshd'))
    run('host3', `fail2ban-client set sshd banip ${bannedAddress}`)
    await until("fail2ban's set has the address", () =>
      run('host3', 'nft list set inet f2b-table addr-set-sshd').includes(bannedAddress),
    )
    const deadline = fenceDeadline()
    await until('the fence has outlasted a whole promise', () => fenceDeadline() > deadline + timing.promise.exclusive)
    await assertNoTakeover()
  })

  it('a reload of the firewall causes no takeover, and the fence returns', async () => {
    run('host3', 'ufw reload && nft delete $(nft list tables | grep rollcall_fence)')
    await until('the fence is back', hasFence)
    await assertNoTakeover()
  })

  it('the kernel fences the exclusive service while the recovery process hangs', async () => {
    docker('host3', 'pause rollcall-recovery')
    await untilReporting('exclusive', 'host2')
    assert.equal(docker('host3', 'inspect -f {{.State.Status}} jobs-exclusive-1'), 'running')
    docker('host3', 'unpause rollcall-recovery')
    await untilProtected('exclusive', 'host2')
    assertNoOverlap()
  })

  it('a clean reboot hands the plain service over, and the exclusive service never runs twice', async () => {
    for (const service of ['plain', 'exclusive'] as const) {
      const owner = ownershipOf(service).owner as HostName
      await untilProtected(service, owner)
      if (owner !== 'host3') plugin(`failover --yes jobs ${service}`)
    }
    for (const service of ['plain', 'exclusive'] as const) await untilProtected(service, 'host3')
    await machine.reboot()
    await until('the agent has a leader', () =>
      run('host3', 'curl -fsS http://127.0.0.1:8400/v1/status/leader').includes(':8300'),
    )
    await untilProtected('plain', 'host2')
    // The host that changes the owner logs this line.
    assert.match(docker('host3', 'logs rollcall-recovery'), /jobs\.plain passes from host3 to host2/)
    // The standby waits five minutes, and an emulated reboot can take longer.
    await untilProtected('exclusive', ownershipOf('exclusive').owner as HostName)
    assertNoOverlap()
  })

  it('down removes the fence, the standbys and the network', async () => {
    plugin('compose down')
    assert.deepEqual(
      [hasFence(), docker('host3', 'ps -aq --filter name=rollcall-recovery --filter name=rollcall-standby')],
      [false, ''],
    )
    assert.equal(docker('host3', 'network ls -q --filter name=jobs_default'), '')
    await until('registry status reports no problem', () => run('host1', withToken('registry status')))
  })
}

/** Runs on host1, where the plugin is not slowed by emulation. */
function plugin(words: string): void {
  const sockets = (['host1', 'host2'] as const).map((host) => `${host}=unix://${hosts.disk(host)}/run/docker.sock`)
  const variables = `PATH=${sshFolder}/bin:$PATH ROLLCALL_ENGINES=${sockets},host3=ssh://root@host3 CONSUL_HTTP_ADDR=127.0.0.1:8500 ROLLCALL_TIMEOUT_SECONDS=300`
  run('host1', `cd ${directory} && ${variables} ${withToken(`docker rollcall ${words}`)}`)
}

function deploy(labelsOf: (mode: string) => Record<string, string>): void {
  const common = { image: 'node:26-bookworm-slim', init: true, restart: 'unless-stopped' }
  // The socket stays open, so that only the fence can stop the reports.
  const reporter = (service: Service, mode: string): object => ({
    ...{ ...common, stdin_open: true, depends_on: ['logger'], labels: labelsOf(mode) },
    command: [
      'bash',
      '-c',
      `until exec 3>/dev/udp/logger/9; do read -t 1; done; while :; do echo ${service} $$HOSTNAME >&3; read -t 0.5; done`,
    ],
  })
  const logger = {
    ...{ ...common, labels: { 'rollcall.host': 'host1' } },
    command: ['node', '-e', `dgram.createSocket('udp4', (text) => process.stdout.write(text)).bind(9)`],
  }
  const services = { plain: reporter('plain', 'true'), exclusive: reporter('exclusive', 'exclusive'), logger }
  writeFile('host1', `${directory}/compose.yml`, JSON.stringify({ services }))
  plugin('compose up -d')
}

/** The container that sent each report, oldest first. */
const reporters = (service: Service): string[] =>
  docker('host1', 'logs jobs-logger-1').match(new RegExp(`(?<=^${service} )\\w+`, 'gm')) ?? []

/** When the fence closes unless it is renewed. */
function fenceDeadline(): number {
  const rules = run('host3', 'TZ=UTC nft list $(nft list tables | grep rollcall_fence)')
  return Date.parse(`${/meta time >= "(.+)"/.exec(rules)?.[1] ?? assert.fail(rules)}Z`)
}

async function assertNoTakeover(): Promise<void> {
  for (const service of ['plain', 'exclusive'] as const) {
    await untilProtected(service, 'host3')
    assert.deepEqual(ownershipOf(service).takeovers, [])
  }
}

function assertNoOverlap(): void {
  const turns = reporters('exclusive').filter((id, at, all) => id !== all[at - 1])
  assert.deepEqual(turns, [...new Set(turns)])
}

async function untilReporting(service: Service, host: HostName): Promise<void> {
  const count = reporters(service).length
  await until(`${service} reports from ${host}`, () => {
    const id = docker(host, `ps -q --filter name=^jobs-${service}`)
    return reporters(service).includes(id, count + 5)
  })
}

async function untilProtected(service: Service, host: HostName): Promise<void> {
  await until(`${host} owns ${service}, and the standby is armed`, () => {
    const { owner, isArmed, reason } = ownershipOf(service)
    assert.deepEqual({ owner, isArmed, reason }, { owner: host, isArmed: true, reason: '' })
    return true
  })
  await untilReporting(service, host)
}
