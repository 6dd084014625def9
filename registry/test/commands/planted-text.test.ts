/** Control characters and secrets that users have written into the cluster reach no terminal and no page. */
import assert from 'node:assert/strict'
import { runCommandLine } from '../../src/cli/command-line.ts'
import { commands } from '../../src/cli/command-table.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { pages } from '../../src/web/pages.ts'
import { ids, managementSecret, marker, plantedNode } from '../planted-node.ts'
import { PageClient } from '../web/page-client.ts'

const secret = 'Zb7pQ2'
const controls = '\u001b[31m\u009b\u202e\r\nforged'
/** The agent validates the names of the other kinds. */
const name = (kind: string): string =>
  marker + kind + (/^(project|db|web|network|policy|role|method)$/.test(kind) ? '' : controls)
const text = name('text')
const output = `HTTP GET http://mon:${secret}@db/health?auth=${secret}: 503 ${text} u:${secret}@tcp(db) \u001b[1mpassword\u001b[0m=${secret}`
const [service, host, key] = [name('service'), name('node'), name('key')]

/** The arguments of each run. A command without a row runs once without arguments. */
const argumentsOf: Readonly<Record<string, string[][]>> = {
  'acl auth-method read': [['-name', name('method')]],
  'acl binding-rule read': [['-id', ids.rule]],
  'acl policy read': [['-id', ids.policy]],
  'acl role read': [['-id', ids.role]],
  'acl token read': [
    ['-id', ids.token],
    ['-id', ids.token, '-expanded'],
  ],
  'acl why': [['-id', ids.token, 'GET /v1/catalog/nodes']],
  'catalog nodes': [['-detailed']],
  'catalog services': [['-tags']],
  'config list': [['-kind=service-defaults']],
  'intention check': [['a', 'b']],
  'intention get': [[name('source'), service]],
  'intention match': [[service]],
  projects: [[], [name('project')]],
  rtt: [[host]],
  services: [[], [service]],
  'what-if': [[], [host]],
}

const notForPeople = [
  'completion',
  'acl translate-rules',
  'config read',
  'kv export',
  'kv get',
  'snapshot decode',
  'snapshot save',
  'watch',
]
/** These commands read files, inspect the machine or keep running. They print with the same functions. */
const notRun = ['debug', 'doctor', 'monitor', 'snapshot inspect', 'validate', 'wait']

describe('text that users have written', () => {
  const node = plantedNode({ name, text, output })
  let listener: HttpListener
  before(async () => {
    listener = await serve(node.dispatcher, { host: '127.0.0.1', port: 0 })
  })
  after(() => listener.close())

  async function printed(command: string, args: string[], environment = {}): Promise<string> {
    let all = ''
    const print = (line: string) => {
      all += `${line}\n`
    }
    const code = await runCommandLine([...command.split(' '), ...args], {
      calledAs: 'registry',
      environment: {
        CONSUL_HTTP_ADDR: `127.0.0.1:${listener.port}`,
        CONSUL_HTTP_TOKEN: managementSecret,
        ...environment,
      },
      // Rules and selectors are exact in a pipe.
      isTerminal: /^acl (policy|binding-rule) read$/.test(command),
      ...{ out: print, err: print, writeBytes: (bytes) => print(Buffer.from(bytes).toString()) },
      readBytes: () => assert.fail('no file is read'),
    })
    assert.doesNotMatch(all, /^Usage:/m, `status ${code}; add a row to argumentsOf`)
    return all
  }

  for (const { name: command, readOnly } of commands) {
    if (!readOnly || [...notForPeople, ...notRun].includes(command)) continue
    it(`is escaped and redacted by "${command}"`, async () => {
      for (const args of argumentsOf[command] ?? [[]]) {
        const shown = await printed(command, args)
        assert.doesNotMatch(shown, /(?![\t\n])[\p{Cc}\u202e]|^forged/mu)
        // The catalog's tags and Meta are data that users copy.
        if (!command.startsWith('catalog ')) assert.doesNotMatch(shown, new RegExp(secret))
      }
    })
  }

  it('cannot add a colour to the colours of a command', async () => {
    const shown = await printed('status', [], { FORCE_COLOR: '1' })
    assert.ok(shown.includes('\u001b[31m✕'))
    assert.ok(shown.includes(`${marker}text\\u001b[31m\\u009b\\u202e | forged`))
    assert.ok(!shown.includes('\u001b[31m\u009b'))
  })

  it('is unchanged in data', async () => {
    assert.ok((await printed('kv get', ['-recurse', marker])).includes(`${key}:${text}\n`))
    assert.ok((await printed('kv get', ['-keys', marker])).includes(`${key}\n`))
    const roles = await printed('acl role list', ['-format=json'])
    assert.ok(JSON.parse(roles).some(({ Description }: { Description: string }) => Description === text))
  })

  it('is redacted in the JSON of status, services, projects and events', async () => {
    for (const [command, ...args] of [['status'], ['services', service], ['projects'], ['events']]) {
      const shown = await printed(command as string, ['-format=json', ...args])
      assert.ok(shown.includes('http://mon:***@db/health?auth=…: 503'), command)
      assert.doesNotMatch(shown, new RegExp(secret), command)
    }
  })

  for (const { path } of pages) {
    it(`is escaped and redacted on /ui/${path}`, async () => {
      const client = new PageClient({}, node)
      await client.submit(await client.open('sign-in'), { secret: managementSecret })
      assert.equal(client.cookies.size, 1)
      const names = [service, host, name('idle'), name('project'), 'golden', 'rollcall-network', ...Object.values(ids)]
      for (const each of names) {
        const address = `${path.replace(':name', encodeURIComponent(each))}?${new URLSearchParams({ q: marker, key })}`
        const document = await client.document(address)
        assert.deepEqual(
          document.match(new RegExp(`.{0,80}(?:(?![\t\r\n])[\\p{Cc}\u202e]|${secret})`, 'u'))?.[0],
          undefined,
          address,
        )
        if (!path.includes(':name')) break
      }
    })
  }
})
