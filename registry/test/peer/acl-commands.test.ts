/**
 * Every `acl` command in three ways: Consul's command asks Consul, Consul's command asks an agent of ours, and our command asks that
 * agent. Lines and exit codes are the same, but for the differences named here.
 */

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions, mentions } from '../../../test/mentions.ts'
import { newestFormat } from '../../src/format-versions.ts'
import { refusalReason } from '../conformance/later/error-rules.ts'
import { Cluster, run, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { consulBinary, PeerConsul } from './consul.ts'

const accessor = '11111111-2222-3333-4444-555555555555'
const secret = '21111111-2222-3333-4444-555555555555'
const unknown = '99999999-2222-3333-4444-555555555555'
const weak = ['-policy-name=pa', `-accessor=${accessor}`, `-secret=${secret}`, '-description=weak']

interface Step {
  /** `{NAME}` is the id of the policy or role with that name, `{NAME…}` its beginning. */
  words: string | readonly string[]
  /** Secret of the token that asks; by default the one of the bootstrap. */
  as?: string
  /** Lines that only Consul's command prints, or only ours. */
  differs?: { there?: readonly string[]; here?: readonly (string | RegExp)[] }
  /** Takes back what our agent answers as later Consuls do. */
  former?: (output: string) => string
}

const both = (there: string, here: string | RegExp) => ({ there: [there], here: [here] })
const step = (words: Step['words'], differs?: Step['differs']): Step => ({ words, ...(differs && { differs }) })
const asWeak = (words: Step['words']): Step => ({ words, as: secret })
const old = 'key "a" { policy = "read" }\noperator = "read" # all\n'

const formerPolicies = (output: string) =>
  output
    .replace(/^builtin\/global-read-only:\n(?: {3}.*\n)+/m, '')
    .replace(/ {4}\{\s+"ID": "[0-]+2",\s+"Name": "builtin\/global-read-only",[^}]+\},?\n/, '')
    .replace(
      'A built-in policy that grants read and write access to all Consul features',
      'Builtin Policy that grants unlimited access',
    )

const steps: readonly Step[] = [
  step('acl bootstrap'),
  ...['acl token list', 'acl token list -meta'].map((words) =>
    step(words, { here: ['SecretID:         <id>', 'SecretID:         anonymous'] }),
  ),
  step('acl token list -format=json', { here: ['        "SecretID": "<id>"', '        "SecretID": "anonymous"'] }),
  step([
    'acl',
    'policy',
    'create',
    '-name=web',
    '-description=d',
    '-rules=service "a" { policy = "read" }',
    '-valid-datacenter=dc1',
    '-valid-datacenter=dc2',
  ]),
  step('acl policy create -name=pa'),
  step('acl policy create -name=pb -rules=@FOLDER/rules.hcl -format=json'),
  step('acl policy create -name=pa'),
  { words: 'acl policy create -name=a.b', former: (output) => output.replace(" a single '/',", '') },
  step('acl policy create'),
  step('acl policy create -name=x -rules=x -from-token=y'),
  ...['acl policy list', 'acl policy list -meta', 'acl policy list -format=json'].map((words) => ({
    words,
    former: formerPolicies,
  })),
  ...['-id={web}', '-id={web…} -meta', '-name=web -format=json', '-name=nope', '-id=nope', `-id=${unknown}`, ''].map(
    (which) => step(`acl policy read ${which}`.trim()),
  ),
  step('acl policy update -id={web…} -description=new'),
  step(['acl', 'policy', 'update', '-name=web', '-rules=key "" { policy = "read" }'], {
    here: [/key_prefix ""/],
  }),
  step('acl policy update -name=pa -valid-datacenter=dc1 -format=json'),
  step('acl policy update -id={web} -no-merge'),
  step('acl policy update -id={web} -no-merge -name=web'),
  step('acl policy update'),
  step('acl policy update -name=global-management -rules='),
  step(
    'acl role create -name=r1 -policy-name=pa -policy-id={pb…} -service-identity=web -service-identity=db:dc1,dc2 -node-identity=n1:dc1',
  ),
  step('acl role create -name=r2 -service-identity=a -format=json'),
  step('acl role create -name=r2'),
  step('acl role create'),
  step('acl role create -name=r1 -policy-name=pa'),
  step(
    'acl role create -name=r3 -service-identity=a:b:c',
    both(
      'Malformed -service-identity argument: "a:b:c"',
      /^Malformed -service-identity argument: "a:b:c".*service\[:dc1,dc2\]/,
    ),
  ),
  step(
    'acl role create -name=r3 -policy-id=zz',
    both(
      'Error resolving policy ID : No such policy ID with prefix: zz',
      'Error resolving policy ID zz: No such policy ID with prefix: zz',
    ),
  ),
  ...['acl role list', 'acl role list -meta', 'acl role list -format=json'].map((words) => step(words)),
  ...['-id={r1…}', '-name=r1 -meta', '-name=r1 -format=json', '-name=nope', `-id=${unknown}`, ''].map((which) =>
    step(`acl role read ${which}`.trim()),
  ),
  step('acl role update -id={r1…} -policy-name=pb -service-identity=web:dc5 -service-identity=api -description=x'),
  step('acl role update -id={r1} -name=r9'),
  step('acl role update -name=r1'),
  step(`acl token create ${weak.join(' ')}`),
  step('acl token create -role-name=r9 -service-identity=web -node-identity=n1:dc1 -expires-ttl=1h -meta'),
  step('acl token create -policy-name=pa -local -format=json'),
  step('acl token create'),
  step('acl token create -policy-name=pa -expires-ttl=1s'),
  step('acl token create -policy-name=nope'),
  step(`acl token create -policy-name=pa -accessor=${accessor}`),
  ...[
    '-self',
    `-id=${accessor.slice(0, 6)} -meta`,
    `-id=${accessor} -format=json`,
    '-id=anonymous',
    '-id=nope',
    `-id=${unknown}`,
    '',
  ].map((which) => step(`acl token read ${which}`.trim())),
  step(`acl token update -id=${accessor} -merge-policies -policy-name=pb -role-name=r9`),
  step(`acl token update -id=${accessor} -policy-name=pa -description=other`, {
    here: [/r9.*-merge-roles|-merge-roles.*r9/],
  }),
  step(`acl token update -id=${accessor} -upgrade-legacy`),
  step('acl token update'),
  step(`acl token clone -id=${accessor.slice(0, 6)} -description=cloned`),
  step(
    'acl token clone',
    both(
      'Cannot update a token without specifying the -id parameter',
      'Cannot clone a token without specifying the -id parameter',
    ),
  ),
  step(['acl', 'translate-rules', old]),
  step('acl translate-rules @FOLDER/rules.hcl'),
  step(`acl translate-rules -token-accessor ${accessor}`),
  step(`acl translate-rules -token-secret ${secret}`),
  step('acl translate-rules -token-secret -token-accessor x'),
  step('acl translate-rules'),
  ...['default', 'agent', 'master', 'replication'].map((kind) =>
    step(`acl set-agent-token ${kind} 39999999-2222-3333-4444-555555555555`),
  ),
  step(
    'acl set-agent-token bogus x',
    both(
      'Unknown token type',
      /^Unknown token type.*bogus.*default, agent, master, recovery, replication, dns, config_file_service_registration/,
    ),
  ),
  step('acl set-agent-token agent'),
  ...[
    'token read -self',
    'token list',
    `token read -id=${accessor}`,
    'token create -policy-name=pa',
    `token delete -id=${accessor}`,
    `token clone -id=${accessor}`,
  ].map((words) => asWeak(`acl ${words}`)),
  ...[
    'policy list',
    'policy read -name=pa',
    'policy create -name=x',
    'role list',
    'role read -name=r9',
    'set-agent-token agent x',
  ].map((words) => asWeak(`acl ${words}`)),
  { words: 'acl token list', as: unknown },
  ...[
    `token delete -id=${accessor.slice(0, 6)}`,
    `token delete -id=${accessor}`,
    'token delete -id=anonymous',
    'token delete -id=nope',
    'token delete',
  ].map((words) => step(`acl ${words}`)),
  ...['role delete -id={r9…}', 'role delete -name=r2', 'role delete -name=nope', 'role delete'].map((words) =>
    step(`acl ${words}`),
  ),
  ...[
    'policy delete -id={web…}',
    'policy delete -name=pa',
    'policy delete -name=nope',
    'policy delete',
    'policy delete -name=global-management',
  ].map((words) => step(`acl ${words}`)),
  step('acl bootstrap'),
]

type Program = (words: readonly string[], token: string) => Promise<{ code: number | null; output: string }>

/** A command and the servers that it asks. */
class Speaker {
  readonly #run: Program
  readonly #ids = new Map<string, string>()
  /** The secret of the bootstrap token. */
  #secret = ''

  constructor(run: Program) {
    this.#run = run
  }

  async says(
    { words, as = this.#secret, former }: Step,
    folder: string,
  ): Promise<{ code: number | null; lines: string[] }> {
    const given = (typeof words === 'string' ? words.split(' ') : words).map((word) =>
      word
        .replace('FOLDER', folder)
        .replace(/\{(\w+)(…?)\}/, (_, name, part) => this.#ids.get(name)!.slice(0, part === '' ? undefined : 13)),
    )
    const { code, output } = await this.#run(given, as)
    const [, id, name] = /ID"?: +"?([0-9a-f-]{36})"?,?\s+"?Name"?: +"?([\w-]+)/.exec(output) ?? []
    if (id !== undefined && name !== undefined) this.#ids.set(name, id)
    if (this.#secret === '') this.#secret = /SecretID: +(\S+)/.exec(output)?.[1] ?? ''
    return { code, lines: shape(former?.(output) ?? output) }
  }
}

/** Sorted, because lists are in the order of random ids; without what is each cluster's own. */
function shape(output: string): string[] {
  return output
    .replace(refusalReason, '')
    .replace(/\nUsage: [\s\S]*$/, '')
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, (id) => (id.startsWith('00000000-') ? id : '<id>'))
    .replace(/\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?/g, '<time>')
    .replace(/((?:Create|Modify) ?Index"?: +|reset index: )\d+/g, '$1<number>')
    .replace(/("?Hash"?: +)\S+/g, '$1<hash>')
    .replace(/\n+$/, '')
    .split('\n')
    .map((line) => line.replace(/,$/, ''))
    .sort()
}

/** Lines of the first that the second lacks, each as often as it does. */
function beyond(lines: readonly string[], others: readonly string[]): string[] {
  const left = [...others]
  return lines.filter((line) => {
    const at = left.indexOf(line)
    if (at >= 0) left.splice(at, 1)
    return at < 0
  })
}

describe('acl commands beside those of a real Consul', () => {
  const cluster = new Cluster(2)
  const settings = '-hcl=acl { enabled = true default_policy = "allow" }'
  let peer: PeerConsul | undefined
  let speakers: readonly [Speaker, Speaker, Speaker]

  before(async function () {
    const binary = consulBinary()
    if (binary === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    writeFileSync(join(cluster.folder, 'rules.hcl'), old)
    const [asked, own] = [cluster.host(1), cluster.host(2)]
    for (const host of [asked, own]) host.start('-server', '-bootstrap', settings)
    const started = await PeerConsul.start(binary, 'host1', [settings])
    peer = started
    await until('Consul to have left its legacy mode', async () => {
      return (await started.request('GET', '/v1/acl/tokens')).status === 403
    })
    for (const host of [asked, own]) {
      await until('access control to be ready', async () => {
        return (
          (await host.json<{ Level: number }>('/v1/rollcall/levels').catch(() => undefined))?.Level === newestFormat
        )
      })
    }
    const consulAsks = (host: string) => (words: readonly string[], token: string) =>
      run(words, binary, { CONSUL_HTTP_ADDR: `${host}:8500`, CONSUL_HTTP_TOKEN: token })
    speakers = [
      new Speaker(consulAsks(peer.host)),
      new Speaker(consulAsks(asked.address)),
      new Speaker((words, token) =>
        typed(words, `${own.address}:8500`, '', { environment: { CONSUL_HTTP_TOKEN: token } }),
      ),
    ]
  })
  after(async () => {
    await Promise.all([peer?.stop(), cluster.end()])
  })

  for (const each of steps) {
    const { words, as, differs: { there = [], here = [] } = {} } = each
    it(`consul ${[words].flat().join(' ').replaceAll('\n', ' ')}${as === undefined ? '' : `, as ${as.slice(0, 1)}…`}`, async () => {
      const [consul, ours, own] = await Promise.all(speakers.map((speaker) => speaker.says(each, cluster.folder)))
      assert.deepEqual(ours, consul, "Consul's command, asking an agent of ours")
      assert.equal(own!.code, consul!.code, own!.lines.join('\n'))
      assert.deepEqual(beyond(consul!.lines, own!.lines), there)
      const added = beyond(own!.lines, consul!.lines)
      if (mentions(consul!.lines, /Permission denied|ACL not found|reset index/)) {
        // Refusals have advice of our own below them.
        assert.ok(added.length <= 2, added.join('\n'))
        return
      }
      assert.equal(added.length, here.length, added.join('\n'))
      for (const line of here) assertMentions(added, line)
    })
  }
})
