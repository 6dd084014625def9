/** The virtual machine and host1 share a floating address. The site's only container runs on host1. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { openSync, readFileSync } from 'node:fs'
import { type HostName, until } from '../../../docker/hosts.ts'
import { behindSwitch } from '../../../docker/traefik.ts'
import { assertMentions } from '../../../mentions.ts'
import { docker, hosts, machine, network, run, withToken } from '../cluster.ts'

const floatingAddress = '10.0.77.50'
const entryHosts = ['host1', 'host3'] as const
const visit = `curl -sS --noproxy '*' --max-time 60 -H 'Host: site.example' http://${floatingAddress} 2>&1`

export function entryPointTests(): void {
  it('the floating address has one holder behind ufw', async () => {
    const server = `require("http").createServer((_, response) => response.end("served\\n")).listen(80)`
    const labels = "-l traefik.enable=true -l 'traefik.http.routers.site.rule=Host(`site.example`)'"
    docker('host1', `run -d --name site --init -p 80 ${labels} node:26-bookworm-slim node -e '${server}'`)
    const join = `join.sh --with traefik --floating-ip ${floatingAddress}`
    run('host1', network.script('host1', join))
    assertMentions(run('host3', `/opt/rollcall/scripts/${join}`), 'ufw allow proto vrrp')
    await untilServing()
    await moveAddressToMachine()
  })

  it('a clean reboot of the holder fails no request', async () => {
    await moveAddressToMachine()
    const file = `${hosts.disk('host3')}/visits`
    const visits = () => readFileSync(file, 'utf8').match(/.+/g) ?? []
    const loop = ['bash', '-c', `while :; do ${visit}; read -t 0.2; done`]
    const visitor = spawn('ip', ['netns', 'exec', `${hosts.set}-switch`, ...loop], {
      stdio: ['pipe', openSync(file, 'w'), 'inherit'],
    })
    try {
      await until('the visitor is served', () => visits().length > 0)
      await machine.reboot()
      await untilServing()
    } finally {
      visitor.kill()
      await once(visitor, 'exit')
    }
    console.log(`      ${visits().length} requests`)
    assert.deepEqual([holders(), visits().filter((line) => line !== 'served')], [['host1'], []])
  })
}

const holders = (): HostName[] =>
  entryHosts.filter((host) => run(host, `ip -oneline address show to ${floatingAddress}`) !== '')

async function moveAddressToMachine(): Promise<void> {
  docker('host1', 'restart rollcall-floating-ip')
  await untilServing()
  assert.deepEqual(holders(), ['host3'])
}

async function untilServing(): Promise<void> {
  for (const host of entryHosts)
    await until(`keepalived runs on ${host}`, () => docker(host, 'top rollcall-floating-ip').includes('keepalived'))
  await until(
    'one host serves the site',
    () => holders().length === 1 && behindSwitch(hosts, 'sh', '-c', visit).stdout === 'served\n',
  )
  await until('registry status reports no problem', () => run('host1', withToken('registry status')))
}
