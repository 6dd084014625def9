import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { dockerState, entry, host, inspected } from '../../../test/network-host.ts'
import { vacatedAddresses } from '../firewall/member-rules.ts'
import type { Command } from '../network-plan.ts'
import { hasMemberWithDefaultDns, type InspectedContainer, localMembers } from './local-containers.ts'
import { readMembers, withMembers } from './member-meta.ts'

const member = (more = {}, address = '10.210.1.2') =>
  inspected('app', `web${address.at(-1)}`, { rollcall: address, ...more })

function withAttachment(container: InspectedContainer, settings: object): InspectedContainer {
  Object.assign(container.NetworkSettings?.Networks?.rollcall ?? assert.fail(), settings)
  return container
}

describe("Docker's DNS setting", () => {
  it("matters only while a user's container is in the network rollcall without a name server", () => {
    const member = (project: string, settings = {}) => inspected(project, 'web', { rollcall: '10.210.1.2' }, settings)
    const others = [
      member('rollcall'),
      member('blog', { Dns: ['172.17.0.1'] }),
      inspected('blog', 'db', { blog_default: '172.20.0.2' }),
    ]
    assert.equal(hasMemberWithDefaultDns(others), false)
    assert.equal(hasMemberWithDefaultDns([...others, member('wiki')]), true)
  })
})

describe('a member of the network "rollcall"', () => {
  it('needs translation if Docker gives its default route to another network', () => {
    const needsTranslation = (container: InspectedContainer, EnableIPv6 = false) => {
      const networks = dockerState([container]).networks.map((each) => ({
        ...each,
        EnableIPv6: EnableIPv6 && each.Name !== 'rollcall',
      }))
      return localMembers([container], networks)[0]?.needsTranslation
    }
    const alsoIn = (network: string) => member({ [network]: '172.22.0.2' })
    assert.equal(needsTranslation(member()), false)
    assert.equal(needsTranslation(alsoIn('blog_default')), true)
    assert.equal(needsTranslation(alsoIn('bridge')), true)
    assert.equal(needsTranslation(alsoIn('zoo_default')), false)
    assert.equal(needsTranslation(alsoIn('zoo_default'), true), true)
    assert.equal(needsTranslation(alsoIn('blog_internal')), false)
    assert.equal(needsTranslation(withAttachment(alsoIn('blog_default'), { GwPriority: 1 })), false)
  })

  it('is announced with its name, id and aliases, but not with its Compose service', async () => {
    const container = withAttachment(member({ app_default: '172.22.0.2' }), {
      Aliases: ['web2', 'Shop', 'db.service.consul'],
    })
    const { meta } = await host([container, inspected('app', 'db', { app_default: '172.22.0.3' })]).apply()
    assert.deepEqual(readMembers(entry(1, meta)), [
      { address: '10.210.1.2', id: container.Id.slice(0, 12), name: 'app-web2-1', aliases: ['shop'] },
    ])
  })

  it('is announced whole or not at all, in the room that projects leave', () => {
    const members = Array.from({ length: 250 }, (_, at) => ({
      ...{ address: `10.210.1.${at + 2}`, id: '0123456789ab', name: `web${1000 + at}`, aliases: ['web'] },
    }))
    assert.deepEqual(readMembers(entry(1, withMembers({}, members))), members)
    const projects = Object.fromEntries(Array.from({ length: 61 }, (_, at) => [`projects-${at + 1}`, 'x']))
    const meta = withMembers(projects, members)
    assert.equal(Object.keys(meta).length, 63)
    // Two values hold 1,024 characters: 8 lines of 36, and 19 of 37.
    assert.deepEqual(readMembers(entry(1, meta)), members.slice(0, 27))
  })

  it("is ignored if its line is invalid, or has an address of another host's subnet", () => {
    const meta = {
      'members-1': '10.210.1.2 id other;10.210.2.2 id;10.210.2.0/24 id range;10.210.2.3 id a/b;10.210.2.4 id web;',
    }
    assert.deepEqual(readMembers(entry(2, meta)), [{ address: '10.210.2.4', id: 'id', name: 'web', aliases: [] }])
  })

  it('leaves an address that is rejected until a container has it again, also after a restart of this program', async () => {
    const rulesOf = ({ commands }: { commands: Command[] }) => commands.flatMap(({ input = [] }) => input)
    const [first, second] = [member(), member({}, '10.210.1.3')]
    const { apply, run } = host([first, second])
    assert.deepEqual(vacatedAddresses(rulesOf(await apply())), [])
    run(second)
    const filter = rulesOf(await apply())
    assert.deepEqual(vacatedAddresses(filter), ['10.210.1.2'])
    const afterRestart = async (...running: InspectedContainer[]) =>
      vacatedAddresses(
        rulesOf(
          await host(running).apply([], {
            rules: { filter: filter.filter((each) => each.startsWith('-A ')), nat: [], raw: [] },
          }),
        ),
      )
    assert.deepEqual([await afterRestart(second), await afterRestart(first, second)], [['10.210.1.2'], []])
  })

  it("is reported if its default route bypasses the host, as is Docker's nftables backend", async () => {
    const { apply, docker } = host([
      member({ 'a-macvlan': '192.168.1.9' }),
      member({ 'z-macvlan': '192.168.2.9' }, '10.210.1.3'),
    ])
    docker.usesNftables = true
    const { warnings } = await apply()
    assert.equal(warnings.length, 2)
    assertMentions(warnings[0], 'firewall-backend', '/etc/docker/daemon.json')
    assertMentions(warnings[1], 'app-web2-1', 'a-macvlan', 'gw_priority')
    matchSnapshot(warnings)
  })
})
