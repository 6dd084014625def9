/** Three hosts that run compose/compose.yml under one version of Compose, and the test that both versions have to pass. */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../mentions.ts'
import {
  addresses,
  assertReport,
  composeProgram,
  copyHostFiles,
  type HostName,
  type Hosts,
  names,
  until,
} from './hosts.ts'

export class ComposeHosts {
  readonly #hosts: Hosts
  #folder = ''
  #command = ''

  /** Adds hooks to the calling suite. Each test begins without containers, and with a fresh copy of the files on each host. */
  constructor(hosts: Hosts, version: '1.29' | '2') {
    this.#hosts = hosts
    before(() => {
      this.#folder = mkdtempSync(join(tmpdir(), 'rollcall-join-'))
      hosts.up()
      hosts.images()
      this.#command = version === '2' ? 'docker compose' : composeProgram(1)
      const found = hosts.type('host1', `${this.#command} version --short`)
      assert.ok(found.startsWith(`${version}.`), found)
    })
    beforeEach(() => {
      hosts.removeContainers()
      for (const host of names) {
        rmSync(join(this.#folder, host), { recursive: true, force: true })
        copyHostFiles(join(this.#folder, host))
      }
    })
    after(() => {
      hosts.hosts('down')
      rmSync(this.#folder, { recursive: true, force: true })
    })
  }

  environmentFile(host: HostName): string {
    return join(this.#folder, host, 'compose/.env')
  }

  compose(host: HostName, words: string): string {
    return this.#hosts.type(host, `cd ${this.#folder}/${host}/compose && ${this.#command} -f compose.yml ${words} 2>&1`)
  }

  /** Waits until each host sees three members and the client on host3 reports the four instances. */
  async untilDemoRuns(): Promise<void> {
    for (const host of names) {
      await until(`three members as ${host} sees them`, () => {
        const members = this.#hosts.members(host)
        return names.every((other) => members[other] === 'alive')
      })
    }
    const container = this.compose('host3', 'ps -q distributed_client').split('\n').at(-1)
    await until('the report of four instances', () => {
      assertReport(this.#hosts.type('host3', `docker logs --tail 40 ${container}`))
      return true
    })
  }

  /** Asserts that join.sh makes three members, and that a second run changes nothing. */
  async assertJoinsOnce(): Promise<void> {
    const hosts = this.#hosts
    const options = {
      host1: '--insecure --with app',
      host2: '10.0.77.22 --with app',
      host3: '10.0.77.22 --with client',
    }
    const joinScript = (host: HostName, words = options[host]) =>
      hosts.type(host, `COMPOSE='${this.#command}' ${this.#folder}/${host}/scripts/join.sh ${words}`)
    const state = () =>
      names.map((host) => ({
        containers: hosts.type(host, "docker ps -a --no-trunc --format '{{.ID}} {{.Names}}' | sort"),
        started: hosts.type(host, "docker inspect --format '{{.State.StartedAt}}' $(docker ps -aq) | sort"),
        environment: readFileSync(this.environmentFile(host), 'utf8'),
      }))
    for (const host of names)
      assertMentions(joinScript(host), `PUBLIC_IP=${addresses[host]}`, `scripts/join.sh ${addresses[host]}`)
    await this.untilDemoRuns()
    const before = state()
    for (const host of names) joinScript(host)
    // Also without arguments: the settings in .env are kept.
    joinScript('host2', '')
    assert.deepEqual(state(), before)
  }
}
