/** The cleanup after the removal of a host. The hosts are folders on this machine. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command } from '../../scripts/installer/lib/command.ts'
import { command } from '../../scripts/installer/lib/command.ts'
import type { EntrySettings } from '../../scripts/installer/lib/entry-settings.ts'
import { checkJoinIp } from '../../scripts/installer/lib/join-ip.ts'
import type { AnswerTo, Ask, ClusterMember, Question } from '../../scripts/installer/lib/questions.ts'
import { sendEntrySettings } from '../../scripts/installer/remote/delivery.ts'
import { Machine } from '../../scripts/installer/remote/machine.ts'
import {
  correctJoinIp,
  deleteEntrySecrets,
  deleteHeldSettings,
  deleteKeptSecrets,
} from '../../scripts/installer/remote/removed-host.ts'
import { LeavingDisk } from './leaving-disk.ts'

type Answers = { [Q in Question]?: AnswerTo<Q> }

const member = (name: string, address: string, more: Partial<ClusterMember> = {}): ClusterMember => ({
  name,
  address,
  status: 'alive',
  isVoter: true,
  ...more,
})
const members = [member('own', '10.0.0.1'), member('old', '10.0.0.2'), member('down', '10.0.0.3', { status: 'failed' })]
const cluster: Answers = { 'has-leader': true, members }

describe('the check of JOIN_IP', () => {
  const check = (JOIN_IP: string, answers: Answers = {}, settings = {}) => {
    const ask = (async (question: Question) => ({ ...cluster, ...answers })[question]) as Ask
    return checkJoinIp(ask, { NODE_NAME: 'own', JOIN_IP, ...settings }, ['old'])
  }
  const outdated = (joinIp: string) => ({ state: 'outdated', joinIp })

  it('accepts nothing, names, and the address of a failed member', async () => {
    for (const value of ['', 'old.example.com:8301', '10.0.0.3:8301'])
      assert.deepEqual(await check(value), { state: 'current' }, value)
  })

  it('drops the addresses of removed and of forgotten hosts, and keeps the other words as they are', async () => {
    assert.deepEqual(await check('10.0.0.2:8301,10.0.0.3:8301 10.0.0.9 db'), outdated('10.0.0.3:8301 db'))
  })

  it('lists the other members if no word remains, so that a host without its data creates no second cluster', async () => {
    assert.deepEqual(await check('10.0.0.2'), outdated('10.0.0.3'))
  })

  it('empties the value of the last member', async () => {
    const left = member('gone', '10.0.0.4', { status: 'left' })
    assert.deepEqual(await check('10.0.0.4', { members: [member('own', '10.0.0.1'), left] }), outdated(''))
  })

  it('recognizes any spelling of an IPv6 address, and writes an unusual port', async () => {
    const answers = { members: [member('own', 'fd77::1'), member('other', 'fd77::16', { gossipPort: 9301 })] }
    assert.deepEqual(await check('[FD77:0::0016]:9301', answers), { state: 'current' })
    assert.deepEqual(await check('fd77::2', answers), outdated('[fd77::16]:9301'))
  })

  it('keeps the address that a member will have in the tunnel', async () => {
    const answers = { 'tunnel-addresses': ['10.210.3.1'] }
    assert.deepEqual(await check('10.0.0.2 10.210.3.1', answers, { NETWORK_TUNNEL: 'yes' }), outdated('10.210.3.1'))
  })

  it('decides nothing without a leader', async () => {
    assert.deepEqual(await check('10.0.0.2', { 'has-leader': false }), { state: 'unknown' })
  })
})

describe('the cleanup over SSH', () => {
  /** This machine, with fixed answers in place of an agent. */
  class StandIn extends Machine {
    override run(program: Command, options?: Parameters<Machine['run']>[1]) {
      if (!program.words.includes('docker')) return super.run(program, options)
      return super.run(command`echo ${JSON.stringify(cluster[program.words.at(-2) as Question])}`)
    }
  }
  let root = ''
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'rollcall-removed-'))
  })
  afterEach(() => rmSync(root, { recursive: true }))
  const hostWith = (name: string, files: Record<string, string>) => {
    const folder = join(root, name)
    const path = (file: string) => join(folder, 'compose', file)
    mkdirSync(path(''), { recursive: true })
    for (const [file, content] of Object.entries(files)) writeFileSync(path(file), content, { mode: 0o600 })
    return { machine: new StandIn(''), agent: 'c1', folder, path }
  }

  it('corrects JOIN_IP, and keeps the other lines', async () => {
    const host = hostWith('own', { '.env': '# mine\r\nNODE_NAME=own\r\nJOIN_IP="10.0.0.2"\r\n' })
    assert.deepEqual(await correctJoinIp(host, ['old']), { state: 'outdated', joinIp: '10.0.0.3' })
    assert.equal(readFileSync(host.path('.env'), 'utf8'), '# mine\r\nNODE_NAME=own\r\nJOIN_IP=10.0.0.3\r\n')
    assert.deepEqual(await correctJoinIp(host, ['old']), { state: 'current' })
  })

  it('deletes a secret that a remaining host has too, and keeps the only copy of another secret', async () => {
    const settings = 'ENTRY_HOOK=yes\nENTRY_HOOK_SETTINGS=yes\nACME_DNS_CREDENTIALS=yes\n'
    const removed = hostWith('old', { '.env': settings, 'entry-hook.env': 'A=1\n', 'dns-challenge.env': 'B=1\n' })
    const remaining = hostWith('own', { 'entry-hook.env': 'A=1\n', 'dns-challenge.env': 'B=2\n' })
    assert.deepEqual(await deleteEntrySecrets(removed, [remaining]), [removed.path('dns-challenge.env')])
    assert.equal(existsSync(removed.path('entry-hook.env')), false)
    assert.equal(existsSync(removed.path('dns-challenge.env')), true)
    assert.equal(
      readFileSync(removed.path('.env'), 'utf8'),
      'ENTRY_HOOK=\nENTRY_HOOK_SETTINGS=\nACME_DNS_CREDENTIALS=yes\n',
    )
  })

  it('names a link instead of deleting it, because the secret would stay in its target', async () => {
    const removed = hostWith('old', { mine: 'A=1\n' })
    symlinkSync('mine', removed.path('entry-hook.env'))
    const remaining = hostWith('own', { 'entry-hook.env': 'A=1\n' })
    assert.deepEqual(await deleteEntrySecrets(removed, [remaining]), [removed.path('entry-hook.env')])
  })

  it('marks a delivered secret as a copy, unless the host had that content already', async () => {
    const host = hostWith('own', { 'dns-challenge.env': 'B=1\n' })
    const unused = { acmeCa: '', email: '', acmeServer: '', floatingIp: '', dnsProvider: '' }
    const entry: EntrySettings = { ...unused, hook: 'hetzner', hookSettings: 'A=1\n', dnsCredentials: 'B=1\n' }
    await sendEntrySettings(host, entry)
    assert.equal(existsSync(host.path('entry-hook.env.copied')), true)
    assert.equal(existsSync(host.path('dns-challenge.env.copied')), false)
  })
})

describe("the plugin's deletion of the cluster's secrets", () => {
  /** A host whose Docker has the volumes and directories of a disk, and whose agent has fixed answers. */
  class DiskHost extends Machine {
    readonly disk: LeavingDisk
    readonly #answers: Answers

    constructor(folder: string, answers: Answers) {
      super('')
      this.disk = new LeavingDisk(folder)
      this.#answers = answers
    }

    override run({ words }: Command) {
      if (words[0] === 'ls') return super.run(command`ls -d ${this.disk.root}/projects`)
      if (words[0] !== 'docker')
        return super.run(command`echo ${JSON.stringify(this.#answers[words.at(-2) as Question]) ?? ''}`)
      return super.run(command`bash -c ${`case "$*" in ${this.disk.dockerCases('unconfirmed')} esac`} ${words}`)
    }
  }
  const settingsFile = 'projects/.recovery/settings.json'
  let root = ''
  const hostNamed = (name: string, answers: Answers = {}) => {
    const machine = new DiskHost(join(root, name), answers)
    return {
      name,
      machine,
      disk: machine.disk,
      agent: 'c1',
      folder: '',
      settings: { COMPOSE_PROJECT_NAME: 'rollcall' },
    }
  }
  let old: ReturnType<typeof hostNamed>
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'rollcall-removed-'))
    old = hostNamed('old')
    old.disk.fill()
    old.disk.write('rollcall_registry-data/node.json', '{"left": true}')
  })
  afterEach(() => rmSync(root, { recursive: true }))

  it('leaves none if the remaining hosts confirm, even if one of them has no settings', async () => {
    const data = old.disk.filesWith('DATA')
    const witness = hostNamed('witness', { 'await-no-votes': true, 'has-leader': true })
    const server = hostNamed('server')
    server.disk.write(settingsFile, '{"cluster":"c1","version":8,"password":"new"}')
    assert.deepEqual(await deleteHeldSettings(old, [witness, server]), [])
    await deleteKeptSecrets(old, witness)
    assert.deepEqual(old.disk.filesWith('SECRET'), [])
    assert.deepEqual(old.disk.filesWith('DATA'), data)
  })

  it('keeps backup settings that are newer than those of the remaining hosts', async () => {
    const server = hostNamed('server')
    server.disk.write(settingsFile, '{"cluster":"c1","version":6,"password":"SECRET"}')
    assert.deepEqual(await deleteHeldSettings(old, [server]), ['/var/lib/rollcall-projects/.recovery/settings.json'])
    assert.ok(old.disk.filesWith('SECRET').includes(settingsFile))
  })

  for (const [title, answers] of [
    ['still counts the vote', { 'await-no-votes': false, 'has-leader': true }],
    ['has no leader', { 'await-no-votes': true, 'has-leader': false }],
    ['does not answer', {}],
  ] as const)
    it(`deletes nothing while the remaining member ${title}`, async () => {
      const secrets = old.disk.filesWith('SECRET')
      await assert.rejects(deleteKeptSecrets(old, hostNamed('server', answers)), /server has not confirmed/)
      assert.deepEqual(old.disk.filesWith('SECRET'), secrets)
    })

  it('deletes nothing of an agent that has not left', async () => {
    old.disk.write('rollcall_registry-data/node.json', '{"left": false}')
    const secrets = old.disk.filesWith('SECRET')
    await deleteKeptSecrets(old, hostNamed('server', { 'await-no-votes': true, 'has-leader': true }))
    assert.deepEqual(old.disk.filesWith('SECRET'), secrets)
  })
})
