import assert from 'node:assert/strict'
import { readProjects } from 'registry/projects'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import {
  databaseHost,
  emptyKernel,
  entry,
  host,
  inspected,
  routesOf,
  settings,
  subnet,
} from '../../../test/network-host.ts'
import { subnetText } from '../../subnet.ts'
import { blockOf } from '../address-ranges.ts'
import { addressCount, assignSlots } from '../host-by-host/tunnel-addresses.ts'
import type { KernelState, Table } from '../kernel-state.ts'
import { parseNetworkOptions } from '../network-command.ts'
import { networkPlan, removalPlan } from '../network-plan.ts'
import type { ContainerPlan } from './container-plan.ts'

const host2 = databaseHost(2, ['blog', '10.212.4.1'], ['forum', '10.212.4.2'], ['app', '10.212.4.3'])
const webs = ['blog', 'forum', 'app'].map((project, at) =>
  inspected(project, 'web', { [`${project}_default`]: `172.2${at}.0.2` }),
)
const rulesOf = ({ rules }: ContainerPlan, name: string) =>
  rules.chains.find((each) => each.name === `ROLLCALL-P-${name}`)?.rules

describe('the projects that a host has named', () => {
  it('each finds its own database, and a project that was not named none', async () => {
    const { answer, apply, published } = host(webs)
    await apply([host2])
    assert.deepEqual(published(), ['blog-web-1 10.212.2.1', 'forum-web-1 10.212.2.2'])
    const found = await Promise.all(['172.20.0.2', '172.21.0.2', '172.22.0.2'].map((client) => answer(client, 'db')))
    assert.deepEqual(found, [['10.212.4.1'], ['10.212.4.2'], undefined])
    assert.equal(await answer('172.20.0.2', 'forum-db-2'), undefined)
  })

  it('announces nothing of a clone, and gives it no rule, although it has the name of a project', async () => {
    const clone = inspected('blog', 'db', { blog_internal: '172.25.0.2' }, { Dns: ['127.0.0.1'], PortBindings: {} })
    const labels = { 'rollcall.clone': 'blog', 'rollcall.dns': '127.0.0.1', 'rollcall.publish': '5432/tcp' }
    clone.Config.Labels = { ...clone.Config.Labels, ...labels }
    const { apply, published } = host([clone])
    const plan = await apply([host2], {}, true)
    assert.deepEqual(published(), [])
    assert.deepEqual(plan.warnings, [])
    assert.doesNotMatch(JSON.stringify([plan.rules, plan.meta]), /172\.25\.|br-bloginternal|blog-db-1|5432/)
  })

  it('lets a container through to its neighbours alone, from each of its networks', async () => {
    const rules = await host([inspected('blog', 'web', { blog_default: '172.20.0.2', 'a-proxy': '172.30.0.9' })]).apply(
      [host2],
    )
    assert.deepEqual(rulesOf(rules, '1'), [
      '-d 10.212.4.1/32 -o rollcall -j ACCEPT',
      '-s 10.212.4.1/32 -i rollcall -j ACCEPT',
    ])
    assert.deepEqual(rulesOf(rules, 'OUT')?.slice(2), [
      '-s 172.30.0.9/32 -i br-a-proxy00000 -m recent --rcheck --seconds 2 --name rollcall --mask 0.0.0.0 --rsource -j ROLLCALL-P-1',
      '-s 172.20.0.2/32 -i br-blogdefault0 -j ROLLCALL-P-1',
      '-d 10.212.4.1/32 -j DROP',
      '-d 10.212.4.2/32 -j DROP',
      '-m recent --rcheck --seconds 2 --name rollcall --mask 0.0.0.0 --rsource -j ROLLCALL-P-REJECT',
      '-j DROP',
    ])
    // Another project may get its address in the shared network.
    assert.deepEqual(rulesOf(rules, 'TARGET'), ['-d 10.212.2.1/32 -j DNAT --to-destination 172.20.0.2'])
    assert.equal(rulesOf(rules, 'SOURCE')?.at(-1), '-d 172.20.0.2/32 -j MASQUERADE')
  })

  it('believes no host about addresses of another, and prefers instances on hosts that are alive', async () => {
    const { answer, world, apply } = host(webs)
    await apply([host2, databaseHost(3, ['blog', '10.212.6.1'], ['forum', '10.212.4.1'])])
    assert.deepEqual(await answer('172.21.0.2', 'db'), ['10.212.4.2'])
    assert.deepEqual(await answer('172.20.0.2', 'db'), ['10.212.4.1', '10.212.6.1'])
    world.dead.add('host2')
    assert.deepEqual(await answer('172.20.0.2', 'db'), ['10.212.6.1'])
    await apply([databaseHost(2, ['blog', ''])])
    assert.deepEqual(await answer('172.20.0.2', 'db'), [])
  })

  it('a question waits for a container that has just started, and for no other news', async () => {
    const { answer, run, apply } = host(webs)
    await apply([host2])
    run(...webs, inspected('forum', 'api', { forum_default: '172.21.0.3' }))
    assert.deepEqual(await answer('172.20.0.2', 'db'), ['10.212.4.1'])
    const waiting = answer('172.21.0.3', 'db')
    await apply([host2])
    assert.deepEqual(await waiting, ['10.212.4.2'])
  })

  it('a container of a shared network is not answered for the one that had its address', async () => {
    const web = (project: string, own: string) =>
      inspected(project, 'web', { [`${project}_default`]: own, 'a-proxy': '172.30.0.9' })
    const { answer, run, apply } = host([web('blog', '172.20.0.2')])
    await apply([host2])
    run(web('forum', '172.21.0.2'))
    const waiting = answer('172.30.0.9', 'db')
    await apply([host2])
    assert.deepEqual(await waiting, ['10.212.4.2'])
  })

  it('tells of a search domain under which another project may have the name', async () => {
    const { planned, apply } = host(webs, { '/etc/resolv.conf': 'search example.org service.consul\n' })
    await apply([host2])
    assert.equal(readProjects('host1', planned().meta).containers[0]?.nameFault, 'search')
  })

  it('containers keep their addresses through a new start of the program, unless its file is damaged', async () => {
    const files = {}
    await host(webs, files).apply([host2])
    for (const [saved, address] of [
      [files, '10.212.2.2'],
      [{ '/slots': '[["x",7]]' }, '10.212.2.1'],
      [{ '/slots': '{' }, '10.212.2.1'],
    ] as const) {
      const again = host(webs.slice(1), { ...saved })
      await again.apply([host2])
      assert.deepEqual(again.published(), [`forum-web-1 ${address}`])
    }
  })

  it('an address is given again only when all are given, the one that was not in use for longest first', () => {
    const all = Array.from({ length: addressCount }, (_, at) => `c${at}`)
    const slots = assignSlots(
      ['new', ...all.slice(2)],
      assignSlots(all.slice(2), assignSlots(all.toSpliced(1, 1), assignSlots(all, []))),
    )
    assert.deepEqual([new Map(slots).get('new'), new Map(slots).get('c0')], [2, 1])
    assert.equal(new Map(assignSlots([...all, 'late'], [])).has('late'), false)
    assert.equal(subnetText(blockOf(subnet('10.211.255.0/24'))), '10.215.254.0/23')
  })

  it('tells of ndots, and of a route that is in the way', async () => {
    const { planned, apply } = host(webs, { '/etc/resolv.conf': 'nameserver 172.17.0.1\noptions timeout:1 ndots:1\n' })
    const rules = await apply([host2], { routes: routesOf('10.212.0.0/16 eth1') })
    assert.deepEqual([...rules.blocks.keys()], ['host1'])
    assertMentions(planned().warnings[0], 'host2', '10.212.0.0/16', 'eth1')
    assertMentions(planned().warnings[1], 'ndots', 'daemon.json')
    matchSnapshot(planned().warnings)
  })

  it("hears questions for the registry, and for the host's servers where containers ask those first", async () => {
    for (const [servers, heard] of [
      ['172.17.0.1 10.0.0.1', '172.17.0.1'],
      ['10.0.0.1 127.0.0.53', '172.17.0.1,10.0.0.1'],
    ] as const) {
      const text = servers
        .split(' ')
        .map((each) => `nameserver ${each}\n`)
        .join('')
      const { planned, apply } = host(
        [inspected('blog', 'web', { blog_default: '172.20.0.2' }, { Dns: ['9.9.9.9'] })],
        { '/etc/resolv.conf': text },
      )
      const rules = rulesOf(await apply([host2]), 'NAMES') ?? []
      assert.equal(`${[...new Set(rules.flatMap((rule) => /-d ([\d.]+)/.exec(rule)?.[1] ?? []))]}`, heard)
      assert.equal(readProjects('host1', planned().meta).containers[0]?.nameFault, 'own-dns')
    }
  })

  it('takes names of projects as people type them', () => {
    const projectsOf = (NETWORK_PROJECTS: string) =>
      (parseNetworkOptions(['-dns=172.17.0.1:8654', 'consul://x'], { NETWORK_PROJECTS }) as { projects: string[] })
        .projects
    assert.deepEqual(projectsOf(' Blog, forum blog\n'), ['blog', 'forum'])
    assert.throws(() => projectsOf('my.blog'), matchSnapshot)
  })
})

describe('the chains of projects', () => {
  /** The rules of iptables after these lines. Like iptables, it refuses a jump to nothing. */
  function after(rules: KernelState['rules'], lines: readonly string[]): KernelState['rules'] {
    const next = { filter: [...rules.filter], nat: [...rules.nat], raw: [...rules.raw] }
    let table: Table = 'nat'
    for (const line of lines) {
      const [verb = '', name = verb.slice(1)] = line.startsWith(':') ? [line.split(' ')[0]] : line.split(' ')
      const without = (unwanted: (rule: string) => boolean) => next[table].filter((rule) => !unwanted(rule))
      if (verb.startsWith('*')) table = name as Table
      else if (verb.startsWith(':')) next[table] = [...without((rule) => rule.split(' ')[1] === name), `-N ${name}`]
      else if (verb === '-A') next[table].push(line)
      else if (verb === '-I') next[table].unshift(line.replace('-I', '-A'))
      else if (verb === '-D') next[table] = without((rule) => rule === line.replace('-D', '-A'))
      else if (verb === '-F') next[table] = without((rule) => rule.startsWith(`-A ${name} `))
      else if (verb === '-X') next[table] = without((rule) => rule === `-N ${name}`)
      for (const rule of next[table]) {
        const target = / -j (ROLLCALL\S*)$/.exec(rule)?.[1]
        assert.ok(target === undefined || next[table].includes(`-N ${target}`), `after ${line}: ${rule}`)
      }
    }
    return next
  }

  it('are made, changed, taken back and removed without a rest', async () => {
    const restored = (commands: ReturnType<typeof removalPlan>) =>
      commands.find(({ program }) => program === 'iptables-restore')?.input ?? []
    const base = {
      ...settings,
      own: entry(1),
      others: [host2],
      guarded: [],
      moved: new Set<string>(),
    }
    const bare = { filter: [], nat: [], raw: [] }
    const lines = (rules: KernelState['rules'], projects?: ContainerPlan) =>
      restored(networkPlan({ ...base, containers: projects }, { ...emptyKernel, rules }))
    let rules: KernelState['rules'] = bare
    for (const projects of [
      await host(webs).apply([host2]),
      await host(webs.slice(1)).apply([host2]),
      undefined,
      await host(webs).apply([host2]),
    ]) {
      rules = after(rules, lines(rules, projects))
      assert.deepEqual(lines(rules, projects), [])
      const fresh = after(bare, lines(bare, projects))
      assert.deepEqual([...rules.filter, ...rules.nat].sort(), [...fresh.filter, ...fresh.nat].sort())
    }
    assert.deepEqual(after(rules, restored(removalPlan({ ...emptyKernel, rules }))), bare)
  })
})
