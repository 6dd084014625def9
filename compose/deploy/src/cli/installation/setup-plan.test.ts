import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { readSecretFile } from 'rollcall-installer/lib/prompt'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { chooseEntrySettings } from './entry-choice.ts'
import type { Server } from './host-machine.ts'
import { parseHostOptions } from './host-options.ts'
import { parseServerAddress } from './servers.ts'
import { planSetup, type SetupRequest } from './setup-plan.ts'
import { needlessLayerFiles } from './ssh/image-copies.ts'
import { sizeNote } from './voting-roles.ts'

const bare = (number: number, changes: Partial<Server> = {}) =>
  ({
    ...{
      name: `host${number}`,
      chosenName: '',
      machine: { label: `root@host${number}` },
      user: 'root',
      system: 'ubuntu',
      folder: '/opt/rollcall',
    },
    ...{
      hasDocker: true,
      hasCompose: true,
      freeMegabytes: 9000,
      agent: '',
      cluster: '',
      settings: {},
      listeners: [],
      containers: [],
    },
    ...{ sshAddress: `203.0.113.${number}`, defaultDevice: 'eth0' },
    addresses: [
      { address: `10.0.0.${number}`, prefixLength: 32, device: 'eth1' },
      { address: `203.0.113.${number}`, prefixLength: 32, device: 'eth0' },
    ],
    ...changes,
  }) as Server
const member = (number: number, settings = {}) =>
  bare(number, {
    agent: 'c1',
    cluster: 'one',
    settings: { PUBLIC_IP: `10.0.0.${number}`, COMPOSE_FILE: 'network.yml:secure.yml', ...settings },
  })
const entryOf = (words: string, model?: Server) =>
  chooseEntrySettings(parseHostOptions('init', words.split(' ')), model)
const plan = async (listed: Server[], words = '', request: Partial<SetupRequest<Server>> = {}) =>
  planSetup({ listed, members: [], entry: await entryOf(words), wantsTraefik: words !== '', ...request })
const refusal = (work: Promise<unknown>) =>
  work.then(
    () => assert.fail('expected a refusal'),
    ({ message }) => message,
  )

describe('the plan of an installation', () => {
  it('uses the address of the login, of --subnet, or of the kind that the members use', async () => {
    const address = async (request = {}, changes = {}) =>
      (await plan([bare(2, changes)], '', request)).hosts[0]?.address
    assert.equal(await address(), '203.0.113.2')
    assert.equal(await address({}, { sshAddress: '10.0.0.2' }), '10.0.0.2')
    assert.equal(await address({}, { sshAddress: '2001:db8::2' }), '203.0.113.2')
    assert.equal(await address({ subnet: '10.0.0.0/24' }), '10.0.0.2')
    assert.equal(await address({ members: [member(1)] }), '10.0.0.2')
    for (const subnet of ['10.0.0.0', '10.0.0.0/33', '10.9.0.0/16'])
      assertMentions(await refusal(address({ subnet })), subnet)
  })

  it('installs only what is missing', async () => {
    const { hosts } = await plan([
      bare(1),
      bare(2, { hasDocker: false, user: 'ubuntu' }),
      bare(3, { hasCompose: false }),
    ])
    assert.deepEqual(
      hosts.map(({ installs, joinsGroup }) => `${installs} ${joinsGroup}`),
      ['undefined false', 'docker true', 'compose false'],
    )
  })

  it('runs Traefik on one host, or on three hosts that share an address', async () => {
    const entries = async (...args: Parameters<typeof plan>) =>
      (await plan(...args)).hosts.flatMap(({ name, isEntry }) => (isEntry ? name : [])).join()
    const [four, shared] = [[1, 2, 3, 4].map((number) => bare(number)), '--floating-ip 10.0.0.50']
    assert.equal(await entries(four), '')
    assert.equal(await entries(four, '--with traefik'), 'host1')
    assert.equal(await entries(four, shared), 'host1,host2,host3')
    assert.equal(await entries(four, '--load-balancer', { hasLoadBalancer: true }), 'host1,host2,host3')
    const request = { members: [1, 2, 3].map((number) => member(number, { TRAEFIK: 'yes' })), wantsTraefik: false }
    assert.equal(await entries([bare(4)], shared, request), '')
    assert.equal(await entries([bare(4)], shared, { ...request, leaving: 'host2' }), 'host4')
  })

  it('says that the domain names belong to the floating address', async () => {
    assertMentions((await plan([bare(1), bare(2)], '--floating-ip 10.0.0.50')).notes, 'names to 10.0.0.50')
  })

  it('names the address at which visitors reach the entry host', async () => {
    const behindNat = { sshAddress: '10.0.0.1', addresses: [{ address: '10.0.0.1', prefixLength: 24, device: 'eth0' }] }
    const notes = async (changes: object) => (await plan([bare(1, changes)], '--with traefik')).notes
    assertMentions(await notes({ ...behindNat, loginAddresses: ['198.51.100.1'] }), 'names to 198.51.100.1 (host1).')
    assertMentions(await notes({ sshAddress: '10.0.0.1', loginAddresses: ['10.0.0.1'] }), 'names to 203.0.113.1')
    assertMentions(await notes(behindNat), 'names to 10.0.0.1 (host1), or to a public address')
  })

  it('names the addresses for a load balancer', async () => {
    matchSnapshot((await plan([bare(1), bare(2)], '--load-balancer', { hasLoadBalancer: true })).notes)
  })

  it('says what each size survives', async () => {
    for (const size of [[1], [1, 2], [1, 2, 3]])
      matchSnapshot(
        (
          await plan(
            size.map((number) => bare(number)),
            '--with traefik',
          )
        ).notes,
      )
  })

  it('does not count non-voting servers towards survival', () => {
    const hosts = [member(1), member(2), member(3, { READ_REPLICA: 'yes' })]
    assertMentions(sizeNote(hosts.map((host) => ({ ...host, isWitness: false }))), '2 of 3', 'stops writes')
  })

  it('continues the cluster of an interrupted run, in whatever order the hosts are listed', async () => {
    assert.equal((await plan([bare(1), bare(2, { agent: 'c1' })])).seed.name, 'host2')
    assert.equal((await plan([bare(1, { agent: 'c1' }), member(2)])).seed.name, 'host2')
  })

  it("finds the site that has Traefik's ports", async () => {
    const host = bare(1, {
      containers: ['blog 0.0.0.0:80->8080/tcp', 'other 0.0.0.0:8080->80/tcp'],
      listeners: [
        'tcp LISTEN 0 1 0.0.0.0:80 *:* users:(("docker-proxy",pid=6,fd=4))',
        'tcp LISTEN 0 1 *:443 *:* users:(("nginx",pid=7,fd=4))',
      ],
    })
    assert.deepEqual((await plan([host], '--https a@mail.example.com')).seed.site, {
      containers: ['blog'],
      programs: ['nginx (process 7)'],
    })
  })

  it('names the obstacles of all hosts', async () => {
    const changes = [
      { name: 'HOST1' },
      { chosenName: 'a_b' },
      { cluster: 'other' },
      { hasDocker: false, system: 'alpine' },
      { freeMegabytes: 12 },
      { listeners: ['udp UNCONN 0 0 0.0.0.0:51820 *:*'] },
    ]
    matchSnapshot(await refusal(plan([member(1), ...changes.map((each, index) => bare(index + 2, each))])))
  })

  it('copies each layer that a host lacks, or has above other layers', () => {
    const images = [
      { layers: ['base', 'tools', 'init'], files: ['1', '2', '3'] },
      { layers: ['base', 'init'], files: ['1', '3'] },
    ]
    assert.deepEqual(needlessLayerFiles(images, [['base', 'init'], ['tools']]), ['1'])
  })
})

describe('the options of init', () => {
  let folder = ''
  const file = (content: string | Buffer) => {
    writeFileSync(`${folder}/file`, content)
    return `${folder}/file`
  }
  before(() => {
    folder = mkdtempSync(`${tmpdir()}/rollcall-init-`)
  })
  after(() => rmSync(folder, { recursive: true }))

  it("refuse an email address that Let's Encrypt refuses", async () => {
    matchSnapshot(await refusal(entryOf('--https you@example.com')))
    const domains = [
      'Example.ORG',
      'example.net',
      'localhost',
      'nas.local',
      'a.test',
      'a.invalid',
      '10.0.0.1',
      'a..com',
    ]
    for (const domain of [...domains, 'a.com.', 'a_b.com', 'bücher.de'])
      assertMentions(await refusal(entryOf(`--https me@${domain}`)), `me@${domain}`, 'your own email address')
    for (const email of ['mailto:me@test.de', 'a..b@test.de'])
      assertMentions(await refusal(entryOf(`--https ${email}`)), email, 'your own email address')
    for (const domain of ['mail.example.com', 'test.de', 'xn--bcher-kva.de', 'A-1.CO.UK'])
      assert.equal((await entryOf(`--https me@${domain}`)).email, `me@${domain}`)
  })

  it('accept any email address for another authority', async () => {
    const entryWith = (settings: object) => entryOf('--https you@example.com', member(1, settings))
    await entryWith({ ACME_SERVER: 'https://ca.internal/directory' })
    await entryWith({
      TRAEFIK_OPTIONS: '--certificatesresolvers.letsencrypt.acme.caserver=https://ca.internal/directory',
    })
    await refusal(entryWith({ ACME_SERVER: 'https://acme-staging-v02.api.letsencrypt.org/directory' }))
  })

  it('only warn of such an email address if the cluster has it already', async () => {
    const { error } = console
    const warnings: string[] = []
    console.error = (line) => warnings.push(line)
    try {
      for (const words of ['', '--https you@example.com'])
        await entryOf(words, member(1, { ACME_EMAIL: 'you@example.com' }))
    } finally {
      console.error = error
    }
    assert.equal(warnings.length, 2)
    matchSnapshot(warnings[0])
  })

  it('keep the settings of an entry host, unless a value is empty', async () => {
    const model = member(1, { ACME_EMAIL: 'a@mail.example.com' })
    assert.equal((await entryOf('--floating-ip 10.0.0.50', model)).email, 'a@mail.example.com')
    assert.equal((await entryOf('--https=', model)).email, '')
  })

  it('read settings and tokens as Windows and shells write them', async () => {
    const path = file('\ufeff# mine\r\nexport HCLOUD_TOKEN="secret"\r\nFLOATING_IP = 203.0.113.9')
    assert.equal(
      (await entryOf(`--entry-hook hetzner --hook-settings ${path}`)).hookSettings,
      'HCLOUD_TOKEN=secret\nFLOATING_IP=203.0.113.9\n',
    )
    for (const encoding of ['utf8', 'utf16le'] as const)
      assert.equal(readSecretFile(file(Buffer.from('\ufeffsecret\r\n', encoding))), 'secret')
  })

  it('name the fault of a file without showing its secrets', async () => {
    for (const [content, fact] of [
      ['HCLOUD_TOKEN=secret', 'FLOATING_IP'],
      ['secret', 'line 1'],
      ['A=secret$b', 'single quotes'],
      [Buffer.from('A=secret', 'utf16le'), 'UTF-8'],
    ] as const) {
      const message = await refusal(entryOf(`--entry-hook hetzner --hook-settings ${file(content)}`))
      assertMentions(message, fact)
      assert.doesNotMatch(message, /secret/)
    }
  })

  it('reject what ssh could take for an option, and the options of other commands', () => {
    assert.deepEqual(parseServerAddress('web=me@host:2222'), { url: 'ssh://me@host:2222', chosenName: 'web' })
    for (const word of ['a=-oProxyCommand', 'root@', 'none', 'a b'])
      assert.throws(() => parseServerAddress(word), /expected a host/)
    assert.throws(() => parseHostOptions('reboot', ['--purge']), /--purge/)
    assert.throws(() => parseHostOptions('init', ['--https', '--yes']), /requires a value/)
  })
})

describe('the plan of a cluster inside the tunnel', () => {
  const at = (number: number, address: string, changes = {}) =>
    bare(number, { sshAddress: address, addresses: [{ address, prefixLength: 24, device: 'eth0' }], ...changes })
  const home = [at(1, '192.168.1.10'), at(2, '192.168.1.11')]
  const inTunnel = (listed: Server[], words = '') => plan(listed, words, { wantsTunnel: true })
  const votesIn = ({ hosts }: Awaited<ReturnType<typeof plan>>) => hosts.map(({ votes }) => votes)

  it('begins on the rented witness, and gives the servers at home their votes and Traefik', async () => {
    const result = await inTunnel([...home, at(3, '203.0.113.3', { isToWitness: true })], '--floating-ip 192.168.1.50')
    assert.equal(result.seed.name, 'host3')
    assert.deepEqual(votesIn(result), [true, true, true])
    assert.deepEqual(
      result.entryPoint.hosts.map(({ name }) => name),
      ['host1', 'host2'],
    )
    matchSnapshot(result.notes)
  })

  it("uses the login's address behind a provider's NAT, but not the address of a router with several hosts", async () => {
    const forwarded = home.map((host) => ({ ...host, loginAddresses: ['198.51.100.1'] }))
    const cloud = at(3, '10.0.5.10', { loginAddresses: ['203.0.113.30'] })
    assert.equal((await inTunnel([...forwarded, cloud])).seed.address, '203.0.113.30')
    assert.equal((await inTunnel(forwarded)).seed.address, '192.168.1.10')
  })

  it('asks for three votes, and never for two', async () => {
    const vps = at(3, '203.0.113.3')
    assert.deepEqual(votesIn(await inTunnel([...home, at(4, '192.168.1.12'), vps])), [true, true, undefined, true])
    assert.deepEqual(votesIn(await inTunnel([home[0]!, vps])), [undefined, undefined])
  })

  it('gives a vote to the successor of a lost server at home', async () => {
    const tunnel = { NETWORK_TUNNEL: 'yes' }
    const members = [member(1, tunnel), member(3, { ...tunnel, NETWORK_ENDPOINT: '203.0.113.3:51820', WITNESS: 'yes' })]
    assert.deepEqual(votesIn(await plan([home[1]!], '', { members })), [true])
  })

  it('refuses an existing cluster, a host without IPv4, and a witness for a server without a vote', async () => {
    const members = [member(1), member(2, { READ_REPLICA: 'yes' })]
    matchSnapshot([
      await refusal(inTunnel([member(1)])),
      await refusal(inTunnel([at(1, '2001:db8::1')])),
      await refusal(plan([at(3, '10.0.0.3', { isToWitness: true })], '', { members })),
    ])
  })
})
