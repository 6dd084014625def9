/** Every command with an output format, in good and bad states: the format changes the text, and never the exit status. */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { runCommandLine } from '../../src/cli/command-line.ts'
import { commands } from '../../src/cli/command-table.ts'
import { privateNetworkService } from '../../src/model.ts'
import { SigningKey } from '../api/jwt-issuer.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'

const formatFlags = ['format', 'detailed', 'quiet', 'verbose', 'expanded', 'tags', 'kvdetails']
/** Commands that run programs or inspect this machine, and a command that succeeds only once. */
const exempt = ['exec', 'lock', 'doctor', 'acl bootstrap']
const anonymous = '00000000-0000-0000-0000-000000000002'

describe('the verdict of a command', () => {
  const cluster = new Cluster(2)
  const [server, unserved] = cluster.hosts as [Host, Host]
  const snapshot = join(cluster.folder, 'saved.snap')
  const ids = { rule: '', role: '' }
  let names = 0
  const method = () => `-type=jwt -config=${JSON.stringify({ JWTValidationPubKeys: [key.pem], BoundAudiences: ['a'] })}`
  const key = new SigningKey('key')

  /** The arguments to try for each command. Default: none. */
  const argumentsOf = (): Record<string, string[]> => ({
    'acl auth-method create': [`-name=m${names++} ${method()}`],
    'acl auth-method read': ['-name=ci', '-name=none'],
    'acl auth-method update': ['-name=ci'],
    'acl binding-rule create': ['-method=ci -bind-name=a -selector=value.a==b'],
    'acl binding-rule read': [`-id=${ids.rule}`],
    'acl binding-rule update': [`-id=${ids.rule}`],
    'acl policy create': [`-name=p${names++}`],
    'acl policy read': ['-name=empty', '-name=none'],
    'acl policy update': ['-name=empty'],
    'acl role create': [`-name=r${names++} -policy-name=empty`],
    'acl role read': ['-name=role', '-name=none'],
    'acl role update': [`-id=${ids.role}`],
    'acl templated-policy preview': ['-name=builtin/dns'],
    'acl templated-policy read': ['-name=builtin/dns'],
    'acl token clone': [`-id=${anonymous}`],
    'acl token create': ['-policy-name=empty'],
    'acl token read': ['-self'],
    'acl token update': [`-id=${anonymous}`],
    'acl why': ['/v1/kv/a'],
    dns: ['', 'none'],
    event: ['-name=deploy'],
    keyring: ['-list'],
    'kv get': ['a', 'none', '-recurse none', '-keys'],
    members: ['', '-health', '-status=left'],
    projects: ['', 'none'],
    rtt: ['host1'],
    services: ['', privateNetworkService, 'none', 'tag:none'],
    'snapshot inspect': [snapshot, 'none'],
    validate: ['-', 'none'],
  })

  async function run(line: string, token = 'root', host = server) {
    const [out, err]: [string[], string[]] = [[], []]
    const code = await runCommandLine(line.split(/ (?!PUBLIC|KEY)/).filter(Boolean), {
      calledAs: 'registry',
      environment: { CONSUL_HTTP_ADDR: `${host.address}:8500`, CONSUL_HTTP_TOKEN: token },
      ...{ out: (text) => out.push(text), err: (text) => err.push(text), writeBytes: (bytes) => out.push(`${bytes}`) },
      readBytes: async (path) =>
        path === '-' ? Buffer.from('data_dir = "/d" bind_addr = "127.0.0.1"') : readFile(path),
    })
    return { code, out: out.join('\n'), err: err.join('\n') }
  }

  async function prepare(line: string): Promise<string> {
    const { code, out, err } = await run(line)
    assert.equal(code, 0, err)
    return out
  }

  /** @returns the commands that have failed with every argument */
  async function compareFormats(token: string, host: Host): Promise<string[]> {
    const failed: string[] = []
    const differences: string[] = []
    for (const { name, load } of commands.filter(({ name }) => !['agent', ...exempt].includes(name))) {
      const formats = (await load()).flags
        .filter((flag) => formatFlags.includes(flag.name))
        .flatMap((flag) => flag.oneOf?.map((value) => `-${flag.name}=${value}`) ?? `-${flag.name}`)
        .filter((format) => format !== '-format=pretty')
      const codes: number[] = []
      for (const format of formats) {
        for (const at of (argumentsOf()[name] ?? ['']).keys()) {
          const line = (flag: string) => `${name} ${flag} ${argumentsOf()[name]?.[at] ?? ''}`
          const [plain, { code, out }] = await Promise.all([run(line(''), token, host), run(line(format), token, host)])
          codes.push(code)
          if (code !== plain.code) differences.push(`${line(format)}: status ${code} instead of ${plain.code}`)
          if (format === '-format=json' && (code !== 1 || out !== ''))
            assert.doesNotThrow(() => JSON.parse(out), line(format))
        }
      }
      if (codes.length > 0 && codes.every((code) => code === 1)) failed.push(name)
    }
    assert.deepEqual(differences, [])
    return failed
  }

  before(async () => {
    const acl = 'acl { enabled = true default_policy = "deny" tokens { initial_management = "root" agent = "root" } }'
    const options = [`-hcl=${acl}`, `-encrypt=${Buffer.alloc(32, 1).toString('base64')}`]
    server.start('-server', '-bootstrap', ...options)
    unserved.start(...options, '-hcl=performance { rpc_hold_timeout = "1ms" }')
    await until('a healthy server', async () => (await run('status')).code === 0)
    await until('the other agent', async () => (await run('status', 'root', unserved)).code === 2)
    await prepare('kv put a 1')
    await prepare('acl policy create -name=empty')
    await prepare(`acl auth-method create -name=ci ${method().replace('{', '{"ClaimMappings":{"a":"a"},')}`)
    const create = async (line: string) => JSON.parse(await prepare(`${line} -format=json`)).ID
    ids.role = await create('acl role create -name=role -policy-name=empty')
    ids.rule = await create('acl binding-rule create -method=ci -bind-name=a -selector=value.a==b')
    await prepare(`snapshot save ${snapshot}`)
  })
  after(() => cluster.end())

  it('is the same in every format when all is well', async () => {
    // A single host has no network coordinates.
    assert.deepEqual(await compareFormats('root', server), ['rtt'], 'add arguments with which the command succeeds')
  })

  describe('with a tunnel that is down', () => {
    before(async () => {
      const service = { Name: privateNetworkService, Check: { TTL: '1h' } }
      await server.http('PUT', '/v1/agent/service/register?token=root', JSON.stringify(service))
      await until('the tunnel', async () => (await run('network')).code === 2)
    })

    it('is the same in every format', () => compareFormats('root', server))

    it('is the same in every format without a token', () => compareFormats('', server))

    it('is not that a list is empty, if the token hides its rows', async () => {
      for (const command of [
        'network',
        'events',
        'catalog nodes',
        'catalog services',
        'services',
        'maint',
        'members',
      ]) {
        assert.match((await run(command, '')).err, /^Some results are hidden/, command)
      }
    })
  })

  it('is the same in every format at an agent that has reached no server', () => compareFormats('root', unserved))
})
