import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertMentions } from '../../../test/mentions.ts'
import { config, fakeHost } from '../../test/fake-host.ts'
import { withUsableDnsPort } from './dns-port.ts'

const image = fakeHost({ '/i.json': '{"data_dir":"/d","ports":{"dns_default":1}}' })

describe('the port of DNS', () => {
  // Runs as the image's user: root may bind any port.
  const root = process.geteuid?.() === 0
  before(() => root && process.seteuid?.(10001))
  after(() => root && process.seteuid?.(0))

  const settled = async (message: string) => {
    const said: string[] = []
    const { ports } = await withUsableDnsPort(config(message, image), (_level, _area, message) => said.push(message))
    return { port: ports.dns, said: said.join() }
  }

  it('falls back to 8600 with a warning if the default port is privileged', async () => {
    const everyPort = Number(readFileSync('/proc/sys/net/ipv4/ip_unprivileged_port_start', 'latin1')) <= 1
    const { port, said } = await settled('-config-file=/i.json')
    assert.equal(port, everyPort ? 1 : 8600)
    if (everyPort) assert.equal(said, '')
    else assertMentions(said, 8600, 1, '-dns-port')
  })

  it('stays as given: the start fails if the port is not available', async () => {
    assert.deepEqual(await settled('-config-file=/i.json -dns-port=1'), { port: 1, said: '' })
  })
})
