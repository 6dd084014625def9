/** The real consul command and our HTTPS port, with the certificates that it has made itself. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freshAddresses, Process, run, until } from '../processes/cluster.ts'
import { consulBinary } from './consul.ts'

describe('the real consul command over TLS', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-'))
  const file = (name: string) => join(folder, name)
  const [address = ''] = freshAddresses(1)
  const client = { CONSUL_HTTP_ADDR: `https://${address}:8501`, CONSUL_CACERT: file('consul-agent-ca.pem') }
  const pair = {
    CONSUL_CLIENT_CERT: file('dc1-cli-consul-0.pem'),
    CONSUL_CLIENT_KEY: file('dc1-cli-consul-0-key.pem'),
  }
  let agent: Process

  before(async function () {
    const consul = consulBinary()
    if (consul === undefined) return this.skip()
    const tls = (...words: string[]) => execFileSync(consul, ['tls', ...words], { cwd: folder, stdio: 'ignore' })
    tls('ca', 'create')
    tls('cert', 'create', '-server', `-additional-ipaddress=${address}`)
    tls('cert', 'create', '-cli')
    const options = {
      ca_file: client.CONSUL_CACERT,
      cert_file: file('dc1-server-consul-0.pem'),
      key_file: file('dc1-server-consul-0-key.pem'),
      verify_incoming: true,
      verify_server_hostname: true,
    }
    const words = ['-server', '-bootstrap', `-bind=${address}`, `-client=${address}`, `-data-dir=${file('data')}`]
    const more = Object.entries(options).map(([key, value]) => `${key} = ${JSON.stringify(value)}`)
    agent = new Process(['agent', ...words, '-https-port=8501', '-http-port=-1', '-hcl', more.join('\n')])
    await until('a leader', async () => (await run(['kv', 'put', 'a', '1'], consul, { ...client, ...pair })).code === 0)
  })
  after(async () => {
    await agent?.signal('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  })

  const consul = (words: string[], environment: Record<string, string>) => run(words, consulBinary(), environment)

  it('reads, writes and sees the members', async () => {
    const known = { ...client, ...pair }
    assert.deepEqual(await consul(['kv', 'get', 'a'], known), { code: 0, output: '1\n' })
    assert.match((await consul(['members'], known)).output, /alive {3}server/)
    const named = { ...known, CONSUL_TLS_SERVER_NAME: 'bogus.name' }
    assert.match((await consul(['members'], named)).output, /certificate is valid for server.dc1.consul, .*not bogus/)
  })

  it('is told why it gets no answer without a certificate', async () => {
    const { code, output } = await consul(['kv', 'put', 'a', '2'], client)
    assert.equal(code, 1)
    assert.match(output, /remote error: tls: certificate required/)
  })
})
