/**
 * Times `up -d` of ten services: with `docker rollcall compose` on two hosts over ssh, and with `docker compose` on one of these hosts through
 * Docker's own ssh://. Every command logs in anew, and the two take turns. Exits with status 1 if the plugin's median is higher.
 *
 *   node scripts/bench/deploy.ts [--rounds 5] [--keep] [--unchanged]      as root; ROLLCALL_ENGINE=system for that engine
 *
 * --unchanged times a repeated `up -d` of services that mount a file. The plugin may then take 1.5 times as long.
 * --keep leaves the cluster running, and the next run uses it.
 */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { PrivateHosts } from '../../test/docker/private-hosts.ts'
import { startSshServers } from '../../test/docker/ssh-servers.ts'
import { median } from './median.ts'

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, keep: { type: 'boolean' }, unchanged: { type: 'boolean' } },
})
assert.ok(Number(values.rounds) >= 1, `--rounds: expected a positive number, received "${values.rounds}"`)
const network = new PrivateHosts('bench-deploy')
const { hosts } = network

const service = (host: string) => ({
  image: 'node:24-bookworm-slim',
  command: ['sleep', 'infinity'],
  init: true,
  labels: { 'rollcall.host': host },
  volumes: values.unchanged ? ['./settings:/settings:ro'] : [],
})
const services = Object.fromEntries(Array.from({ length: 10 }, (_, at) => [`s${at}`, service(`host${2 + (at % 2)}`)]))
const ways = {
  'docker rollcall compose': 'docker rollcall compose -p across',
  'docker compose over ssh://': 'DOCKER_HOST=ssh://root@host2 docker compose -p single',
}

try {
  if (!network.resume()) {
    network.up()
    await network.join()
  }
  const folder = join(hosts.disk('host1'), 'bench')
  if (!existsSync(folder)) {
    startSshServers(hosts, folder)
    mkdirSync(join(folder, 'docker'))
    symlinkSync(join(hosts.environment.DOCKER_CONFIG ?? '', 'cli-plugins'), join(folder, 'docker/cli-plugins'))
  }
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services }))
  writeFileSync(join(folder, 'settings'), 'text')
  const type = (words: string) =>
    network.type('host1', `cd ${folder} && export PATH=$PWD/bin:$PATH DOCKER_CONFIG=$PWD/docker && ${words}`)
  const logins = () =>
    ['host2', 'host3'].flatMap((host) => readFileSync(join(folder, `${host}.log`), 'utf8').match(/^Accepted/gm) ?? [])
      .length
  await type('docker rollcall connect --no-context root@host2')

  const results = Object.entries(ways).map(([title, command]) => ({
    title,
    command,
    seconds: [] as number[],
    logins: 0,
  }))
  for (const { command } of values.unchanged ? results : []) await type(`${command} up -d`)
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const result of round % 2 === 0 ? results : results.toReversed()) {
      const [began, before] = [performance.now(), logins()]
      await type(`${result.command} up -d`)
      result.seconds.push((performance.now() - began) / 1000)
      result.logins = logins() - before
      assert.equal((await type(`${result.command} ps -q --status running`)).split('\n').length, 10)
      if (!values.unchanged) await type(`${result.command} down`)
    }
  }
  for (const { command } of values.unchanged ? results : []) await type(`${command} down`)
  for (const { title, seconds, logins } of results) {
    const each = seconds.map((time) => time.toFixed(1)).join(' ')
    console.log(`${title}: median ${median(seconds).toFixed(1)} s (${each}), ${logins} logins`)
  }
  const [plugin = 0, docker = 0] = results.map(({ seconds }) => median(seconds))
  console.log(`ratio ${(plugin / docker).toFixed(2)}`)
  process.exitCode = plugin > docker * (values.unchanged ? 1.5 : 1) ? 1 : 0
} finally {
  if (!values.keep) network.down()
}
