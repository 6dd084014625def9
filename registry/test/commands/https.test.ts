/** A cluster that is spoken to by TLS alone, with certificates of `registry tls`: commands, programs that wait, watches of the configuration. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { Cluster, type Host, Process, until } from '../processes/cluster.ts'

describe('an agent that answers verified clients by TLS alone', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const file = (name: string) => join(cluster.folder, name)
  const withoutCertificate = { CONSUL_HTTP_ADDR: `https://${host.address}:8501`, CONSUL_CACERT: 'consul-agent-ca.pem' }
  const environment = {
    ...withoutCertificate,
    CONSUL_CLIENT_CERT: 'dc1-cli-consul-0.pem',
    CONSUL_CLIENT_KEY: 'dc1-cli-consul-0-key.pem',
  }
  const running: Process[] = []
  const begin = (words: string[], variables: Record<string, string> = environment) => {
    const process = new Process(words, undefined, variables, cluster.folder)
    running.push(process)
    return process
  }
  const type = async (words: string[], variables?: Record<string, string>) => {
    const process = begin(words, variables)
    const { code } = await process.ended
    return { code, output: process.output }
  }
  const succeeds = async (...words: string[]) => {
    const { code, output } = await type(words)
    assert.equal(code, 0, output)
    return output
  }

  before(async () => {
    await succeeds('tls', 'ca', 'create')
    await succeeds('tls', 'cert', 'create', '-server', `-additional-ipaddress=${host.address}`)
    await succeeds('tls', 'cert', 'create', '-cli')
    const settings = {
      ports: { http: -1, https: 8501, dns: -1 },
      ca_file: file('consul-agent-ca.pem'),
      cert_file: file('dc1-server-consul-0.pem'),
      key_file: file('dc1-server-consul-0-key.pem'),
      verify_incoming: true,
      verify_outgoing: true,
      verify_server_hostname: true,
      disable_remote_exec: false,
      watches: [{ type: 'key', key: 'seen', args: ['sh', '-c', `cat >> ${file('seen')}`] }],
    }
    writeFileSync(file('agent.json'), JSON.stringify(settings))
    host.start('-server', '-bootstrap', '-rpc-port=-1', `-config-file=${file('agent.json')}`)
    await until('a leader', async () => (await type(['kv', 'put', 'began', '1'])).code === 0)
  })
  after(async () => {
    for (const { child } of running) child.kill('SIGKILL')
    await cluster.end()
  })

  it('runs the watches of its configuration', async () => {
    await succeeds('kv', 'put', 'seen', 'x')
    await until('the handler', () => existsSync(file('seen')) && readFileSync(file('seen'), 'utf8').includes('"eA=="'))
  })

  it('wakes the program of watch, and gives a lock', async () => {
    await succeeds('kv', 'put', 'a', '1')
    const watching = begin(['watch', '-type=key', '-key=a', 'cat'])
    await watching.shows(/"Value":"MQ=="/)
    await succeeds('kv', 'put', 'a', '2')
    await watching.shows(/"Value":"Mg=="/)
    assert.match(await succeeds('lock', 'l', 'echo held'), /^held$/m)
  })

  it('has hosts run a command', async () => {
    assert.match(await succeeds('exec', 'echo remote'), /: remote$/m)
  })

  it('tells everybody else what is missing', async () => {
    const { code, output } = await type(['members'], withoutCertificate)
    assert.equal(code, 1)
    assertMentions(output, 'remote error: tls: certificate required', '-client-cert', '-client-key')
    await host.process?.shows(/WARN.*verify_incoming_https/)
    const plain = await type(['members'], { CONSUL_HTTP_ADDR: `http://${host.address}:8501` })
    assertMentions(plain.output, '-http-addr=https:')
  })
})
