/** Messages about problems and backups of an agent in a container, switched on by compose/.env, in both networks that it may use. */

import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import { addresses, copyHostFiles, type HostName, Hosts, root, until } from '../hosts.ts'

const hosts = new Hosts('notify')
const files: [HostName, string][] = [
  ['host1', 'compose.yml'],
  ['host2', 'host-network.yml'],
]

describe('an agent in a container', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-notify-'))
  const home = (host: HostName) => join(folder, host)
  let receiver: ChildProcess | undefined

  before(async () => {
    hosts.up()
    hosts.images(files.map(([host]) => host))
    const answer = `require('node:http').createServer((_, response) => response.end('got it')).listen(9980, () => console.log('ready'))`
    const words = ['run', 'host1', '--', process.execPath, '-e', answer]
    receiver = spawn(join(root, 'scripts/hosts.sh'), words, {
      env: hosts.environment,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    if (receiver.stdout !== null) await once(receiver.stdout, 'data')
  })
  after(() => {
    receiver?.kill()
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  for (const [host, file] of files) {
    it(`sends messages and saves backups that outlive it, with ${file}`, async () => {
      const secrets = join(home(host), 'notify')
      copyHostFiles(home(host))
      mkdirSync(secrets, { mode: 0o700 })
      writeFileSync(join(secrets, 'url'), `http://${addresses.host1}:9980/secret\n`, { mode: 0o600 })
      for (const path of [secrets, join(secrets, 'url')]) chownSync(path, 10001, 10001)
      const settings = ['NOTIFY_FORMAT=json', `NOTIFY_FOLDER=${secrets}`, 'BACKUP_INTERVAL=24h', `COMPOSE_FILE=${file}`]
      appendFileSync(join(home(host), 'compose/.env'), `${settings.join('\n')}\n`)
      const joined = hosts.try(host, `${home(host)}/scripts/join.sh --insecure`)
      assert.equal(joined.code, 0, joined.output)
      const inRegistry = (words: string) =>
        hosts.try(
          host,
          `docker exec -u 10001 $(docker ps -q --filter label=com.docker.compose.service=registry) ${words}`,
        ).output
      assertMentions(inRegistry('registry notify test'), 200, 'got it')
      const backup = await until('a backup', () => /^rollcall-.*\.snap$/m.exec(inRegistry('ls /data/backups'))?.[0])
      hosts.type(host, `cd ${home(host)}/compose && docker compose down && docker compose up -d`)
      await until('the same backup', () => inRegistry('ls /data/backups').includes(backup))
    })
  }
})
