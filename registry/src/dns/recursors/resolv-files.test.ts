import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ResolvFiles } from './resolv-files.ts'

describe('name servers from files', () => {
  let folder = ''
  let now = 0
  let logged: string[] = []
  let files: ResolvFiles
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-resolv-'))
    logged = []
    const clock = { now: () => now, wall: () => now }
    files = new ResolvFiles([join(folder, 'host'), join(folder, 'own')], {
      clock,
      log: (level) => logged.push(level),
    })
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  const write = (name: string, ...servers: string[]) =>
    writeFileSync(join(folder, name), servers.map((each) => `nameserver ${each}\n`).join(''))
  const later = () => {
    now += 2_000
    return files.servers()
  }
  const hosts = () => later().map(({ host }) => host)

  it('are those of the first file that names any, as it is now', () => {
    assert.deepEqual([hosts(), hosts(), logged], [[], [], ['warn']])
    write('own', '10.0.0.1')
    write('host')
    assert.deepEqual(hosts(), ['10.0.0.1'])
    write('host', '10.0.0.3', '10.0.0.2')
    assert.deepEqual(hosts(), ['10.0.0.3', '10.0.0.2'])
  })

  it('stay the same objects, by which a silent one is remembered', () => {
    write('host', '10.0.0.1')
    assert.equal(later()[0], later()[0])
  })

  it('are asked through the relay beside the file, where there is one, and then directly where that may work', () => {
    const ways = () => later().map(({ host, relay }) => (relay === join(folder, 'host.sock') ? `relay ${host}` : host))
    write('host', '127.0.0.53', '10.0.0.1', 'fe80::1%eth0')
    assert.deepEqual(ways(), ['127.0.0.53', '10.0.0.1', 'fe80::1%eth0'])
    write('host.sock')
    assert.deepEqual(ways(), ['relay 127.0.0.53', 'relay 10.0.0.1', 'relay fe80::1%eth0', '10.0.0.1'])
  })
})
