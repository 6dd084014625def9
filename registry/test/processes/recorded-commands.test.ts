/**
 * Commands as they were typed at a real Consul 1.8.7 (three servers and a client, two datacenters), typed again at one
 * agent of ours. The comparison covers the parts that people and scripts read: words, columns, exit codes. Names,
 * addresses, ids and numbers are each cluster's own. `watch`, `lock`, `exec` and `monitor` have tests of their own.
 */

import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, until } from './cluster.ts'
import { typed } from './typed.ts'

interface Recorded {
  command: string
  output: string
  code: number
}

const recorded = JSON.parse(
  readFileSync(new URL('../data/golden-cli.json', import.meta.url), 'utf8'),
) as readonly Recorded[]

interface Difference {
  why: string
  /** Lines that only Consul has, or only we have. */
  there?: readonly string[]
  here?: readonly string[]
  /** The number of lines in Rollcall's own words, instead of `here`. A snapshot has their text. */
  own?: number
  code?: number
}

const ownVersion = {
  why: 'ours says what it is and where it runs from, in lines of its own',
  own: 2,
}
const withoutUsage = { why: 'the options are not listed after every mistake', there: ['Usage:'] }

/** Every place where another answer is meant, and why. */
const differences: Readonly<Record<string, Difference>> = {
  members: { why: 'there was a client', there: ['<node> <address> alive client <number> <number> <dc> <default>'] },
  'members -detailed': {
    why: 'there was a client, and the servers expected one another',
    there: [
      '<node> <address> alive acls=<number>,build=<number>:,dc=<dc>,expect=<number>,ft_fs=<number>,id=<id>,port=<number>,raft_vsn=<number>,role=consul,segment=<all>,vsn=<number>,vsn_max=<number>,vsn_min=<number>,wan_join_port=<number>',
      '<node> <address> alive acls=<number>,build=<number>:,dc=<dc>,id=<id>,role=node,segment=<default>,vsn=<number>,vsn_max=<number>,vsn_min=<number>',
    ],
    here: [
      '<node> <address> alive acls=<number>,bootstrap=<number>,build=<number>:,dc=<dc>,ft_fs=<number>,id=<id>,port=<number>,raft_vsn=<number>,role=consul,segment=<all>,vsn=<number>,vsn_max=<number>,vsn_min=<number>,wan_join_port=<number>',
    ],
  },
  info: {
    why: 'a follower of three was asked there',
    there: [
      'bootstrap = false',
      'leader = false',
      'latest_configuration = [{Suffrage:Voter ID:<id> Address:<address>} {Suffrage:Voter ID:<id> Address:<address>} {Suffrage:Voter ID:<id> Address:<address>}]',
      'state = Follower',
    ],
    here: [
      'bootstrap = true',
      'leader = true',
      'latest_configuration = [{Suffrage:Voter ID:<id> Address:<address>}]',
      'state = Leader',
    ],
  },
  version: ownVersion,
  '--version': ownVersion,
  'operator raft list-peers': {
    why: 'there were three, and later Consuls have two more columns',
    there: [
      'Node ID Address State Voter RaftProtocol',
      '<node> <id> <address> leader true <number>',
      '<node> <id> <address> follower true <number>',
    ],
    here: [
      'Node ID Address State Voter RaftProtocol Commit Index Trails Leader By',
      '<node> <id> <address> leader true <number> <number> -',
    ],
  },
  'catalog nodes -detailed': {
    why: 'one node had metadata, and later Consuls add their version',
    there: [
      '<node> <id> <address> <dc> lan=<address>, lan_ipv4=<address>, wan=<address>, wan_ipv4=<address> consul-network-segment=, rack=r9',
      '<node> <id> <address> <dc> lan=<address>, lan_ipv4=<address>, wan=<address>, wan_ipv4=<address> consul-network-segment=',
    ],
    here: [
      '<node> <id> <address> <dc> lan=<address>, lan_ipv4=<address>, wan=<address>, wan_ipv4=<address> consul-network-segment=, consul-version=<number>',
    ],
  },
  'snapshot inspect b.snap': {
    why: 'later Consuls show what takes the space',
    here: ['Type Count Size', '---- ---- ----', '<type> <number> <size>', 'Total <size>'],
  },
  'catalog services -node=c1': { why: 'all services are on one node here', here: ['consul', 'nl'] },
  'kv put -cas -modify-index=0 newk q': {
    why: 'index 0 is "only if there is no such key", as in the HTTP API; the command of Consul 1.8 takes it for none given',
    there: ['Must specify -modify-index with -cas!'],
    here: ['Success! Data written to: newk'],
    code: 0,
  },
  'kv delete -recurse ': {
    why: 'an empty variable deletes everything, so it is said',
    own: 1,
  },
  'services deregister -id=nope': {
    why: 'there is no such service, which is said',
    own: 1,
  },
  'maint -enable -service=nope': {
    why: 'the words of later Consuls',
    there: [
      'Error enabling service maintenance: Unexpected response code: <number> (No service registered with ID "nope"',
    ],
    here: [
      'Error enabling service maintenance: Unexpected response code: <number> (Unknown service ID "nope". Ensure that the service ID is passed, not the service name.',
    ],
  },
  'validate srv.json': {
    why: 'a server that expects one is no cause for warnings',
    there: [
      'BootstrapExpect is set to <number>; this is the same as Bootstrap mode.',
      'bootstrap = true: do not enable unless necessary',
      'using enable-script-checks without ACLs and without allow_write_http_from is DANGEROUS, use enable-local-script-checks instead, see https://www.hashicorp.com/blog/protecting-consul-from-rce-risk-in-specific-configurations/',
    ],
  },
  'validate bad.json': {
    why: 'all mistakes at once, each on a line',
    there: [
      'Config validation failed: failed to parse bad.json: <number> error occurred:',
      '* invalid config key bogus',
    ],
    here: ['Config validation failed: failed to parse bad.json: invalid config key bogus', 'data_dir cannot be empty'],
  },
  'validate bad2.json': {
    why: 'the place is said, too',
    there: ['Config validation failed: failed to parse bad2.json: unexpected end of JSON input'],
    here: [
      "Config validation failed: failed to parse bad2.json: Expected property name or '}' in JSON at position <number> (line <number> column <number>",
    ],
  },
  event: withoutUsage,
  join: withoutUsage,
  'force-leave': withoutUsage,
  'operator raft remove-peer -address=1.1.1.1:8300': {
    why: 'there the question went through two other servers',
    there: [
      'Error removing peer: Unexpected response code: <number> (rpc error making call: rpc error making call: address "<address>" was not found in the Raft configuration',
    ],
    here: [
      'Error removing peer: Unexpected response code: <number> (address "<address>" was not found in the Raft configuration',
    ],
  },
  bogus: { why: 'what was not found is named', own: 1 },
  'members -http-addr=127.0.0.1:1': {
    why: 'what to do is said, too',
    there: [
      'Error retrieving members: Get "http://<address>/v<number>/agent/members?segment=_all": dial tcp <address>: connect: connection refused',
    ],
    own: 2,
  },
}

/** Each line once, without cluster-specific values and without messages about this machine's networks. */
function shape(output: string): string[] {
  const lines = output
    .replace(/Usage: [\s\S]*$/, 'Usage: ')
    // An error inside parentheses has empty lines before the last one there.
    .replace(/[\s)]+$/gm, '')
    .replace(/^[\w+/]{43}=$/gm, '<key>')
    .replace(/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, '<id>')
    .replace(/\b[0-9a-f]{8}\b/g, '<id>')
    .replace(/\b\d+\.\d+\.\d+\.\d+(:\d+)?\b/g, '<address>')
    .replace(/\b(s1|s2|s3|c1|d2s1)\b/g, '<node>')
    .replace(/\bdc\d\b/g, '<dc>')
    .replace(/ [\d.]+K?B$/gm, ' <size>')
    .replace(/^ \w+(?= +\d+ +<size>$)/gm, '<type>')
    .replace(/= (go|node)[\d.]+$/gm, '= <language>')
    .replace(/(?<![A-Za-z0-9])(v?)\d+(\.\d+)*(ms|s)?\b/g, '$1<number>')
    .split('\n')
    .map((line) => line.trim().replace(/ +/g, ' '))
  return [...new Set(lines)].filter((line) => line !== '' && !/^(No|Multiple) private IPv4/.test(line))
}

/** The line of `version` that describes this installation. */
const programLine = new RegExp(`^.*${process.version}.*$`, 'm')

describe('commands recorded from Consul', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  before(async () => {
    host.start('-server', '-bootstrap', '-node=c1')
    await until('a leader', async () => (await host.leader()) !== '')
    await host.put('x', '1')
    for (const service of [{ Name: 'web', Tags: ['a', 'b'] }, { Name: 'nl' }]) {
      await host.http('PUT', '/v1/agent/service/register', JSON.stringify(service))
    }
    const files = {
      'svc.json': { service: { name: 'filesvc', port: 1 } },
      'srv.json': { server: true, bootstrap_expect: 1, data_dir: '/d', bind_addr: '127.0.0.1' },
      'bad.json': { bogus: 1 },
    }
    for (const [name, content] of Object.entries(files))
      writeFileSync(join(cluster.folder, name), JSON.stringify(content))
    writeFileSync(join(cluster.folder, 'bad2.json'), '{')
  })
  after(() => cluster.end())

  /** A recorded join goes to the only server here; files are in a folder of this test. */
  const place = (word: string) =>
    word === '127.0.0.3'
      ? host.address
      : word.replace(/^(\/tmp\/)?(\w+\.(json|snap))$/, (_, __, name) => join(cluster.folder, name))

  for (const { command, output, code } of recorded) {
    const { why, there = [], here = [], own, code: ownCode = code } = differences[command] ?? {}
    it(`consul ${command}${why === undefined ? '' : `: differs, ${why}`}`, async () => {
      const words = command === '' ? [] : command.split(' ').map(place)
      const ours = await typed(words, `${host.address}:8500`)
      const portable = ours.output.replaceAll(`${cluster.folder}/`, '').replace(programLine, '<program and Node>')
      const [lines, theirs] = [shape(portable), shape(output)]
      const added = lines.filter((line) => !theirs.includes(line))
      assert.deepEqual(
        {
          there: theirs.filter((line) => !lines.includes(line)),
          here: own === undefined ? added : added.length,
          code: ours.code,
        },
        { there, here: own ?? here, code: ownCode },
        ours.output,
      )
      assert.deepEqual(
        lines.filter((line) => theirs.includes(line)),
        theirs.filter((line) => lines.includes(line)),
        'in the same order',
      )
      if (own !== undefined) matchSnapshot(added)
      if (command.includes('newk')) await host.http('DELETE', '/v1/kv/newk')
    })
  }

  it('has no difference left over', () => {
    const commands = new Set(recorded.map(({ command }) => command))
    assert.deepEqual(
      Object.keys(differences).filter((command) => !commands.has(command)),
      [],
    )
  })
})
