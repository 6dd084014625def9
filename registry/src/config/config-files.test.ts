import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { config, errors, fakeHost } from '../../test/fake-host.ts'

const json = `{
  "data_dir": "/d",
  "node_meta": { "city": "Orléans" },
  "retry_join": ["10.0.0.1", "10.0.0.2"]
}
`
const hcl = `# where it stands
data_dir = "/d"
node_meta { city = "Orléans" }
retry_join = ["10.0.0.1", "10.0.0.2"]
`

/** The encodings in which editors save a text. */
const savings: [string, (text: string) => Uint8Array][] = [
  ['as UTF-8', (text) => Buffer.from(text)],
  ['with a byte-order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['as UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['as UTF-16 of the other order', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['as UTF-16 without a mark', (text) => Buffer.from(text, 'utf16le')],
  ['with line ends of Windows', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['with line ends of old Macs', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
]

describe('a configuration file', () => {
  for (const [how, saved] of savings) {
    it(`saved ${how} gives the same configuration`, () => {
      for (const [path, text] of [
        ['/a.json', json],
        ['/a.hcl', hcl],
      ] as const) {
        const read = config(`-config-file=${path}`, fakeHost({ [path]: saved(text) }))
        assert.deepEqual([read.dataDir, read.nodeMeta.city], ['/d', 'Orléans'], path)
        assert.deepEqual(read.retryJoin, ['10.0.0.1', '10.0.0.2'], path)
      }
    })
  }

  it('may define a service in every way of saving it', () => {
    const definition = '{\n  "service": {\n    "name": "web",\n    "tags": ["Zoë"],\n    "port": 8080\n  }\n}\n'
    for (const [how, saved] of savings) {
      const read = config('-data-dir=/d -config-file=/web.json', fakeHost({ '/web.json': saved(definition) }))
      const [web] = read.definitions.services
      assert.deepEqual([web?.service.name, web?.service.tags, web?.service.port], ['web', ['Zoë'], 8080], how)
    }
  })

  it('in a Windows code page is accepted, with a warning that names the line', () => {
    const files = fakeHost({ '/a.json': Buffer.from(json, 'latin1'), '/a.hcl': Buffer.from(hcl, 'latin1') })
    const read = config('-config-file=/a.json -config-file=/a.hcl', files)
    assert.deepEqual([read.nodeMeta.city, read.warnings.length], ['Orl\ufffdans', 2])
    for (const [at, path] of ['/a.json', '/a.hcl'].entries())
      assertMentions(read.warnings[at], path, 3, '0xe9', 'UTF-8')
    const broken = fakeHost({ '/a.json': Buffer.from(json.replace('}', ''), 'latin1') })
    assert.equal(errors('-config-file=/a.json', broken)[0], read.warnings[0])
  })

  it('of blank lines is an empty one', () => {
    assert.equal(config('-data-dir=/d -config-file=/a.json', fakeHost({ '/a.json': '\ufeff\r\n' })).dataDir, '/d')
  })

  it('with typographic quotation marks is refused by their name', () => {
    const found = errors('-config-file=/a.json', fakeHost({ '/a.json': '{\n  “data_dir”: “/d”\n}' }))
    assert.equal(found.length, 1)
    assertMentions(found, 'failed to parse /a.json: ', 2, '“')
  })

  it('with a repeated name in JSON gets a warning: only the last value counts', () => {
    const text = `{
  "service": { "name": "a", "check": { "name": "a", "ttl": "1m" } },
  "ports": { "http": 8501 },
  "service": { "name": "b", "tags": ["name", "name"] }
}`
    const read = config('-data-dir=/d -config-file=/c.json', fakeHost({ '/c.json': text }))
    assertMentions(read.warnings, '/c.json', '"service"', 4)
    matchSnapshot(read.warnings)
    assert.deepEqual(config('-data-dir=/d -config-file=/c.json', fakeHost({ '/c.json': json })).warnings, [])
  })

  it('may have lists in a list of texts, which is what templates make', () => {
    const files = fakeHost({ '/a.json': '{"data_dir": "/d", "retry_join": [["10.0.0.1"], "10.0.0.2"]}' })
    assert.deepEqual(config('-config-file=/a.json', files).retryJoin, ['10.0.0.1', '10.0.0.2'])
  })
})

describe('a folder of configuration files', () => {
  const files = fakeHost({
    '/c/A.JSON': '{"data_dir": "/d"}',
    '/c/b.Hcl': 'datacenter = "east"',
    '/c/c.conf': 'datacenter = "west"',
    '/c/d.json~': '{"datacenter": "west"}',
    '/c/e.json/missing': '',
    '/c/old/f.json': '{"datacenter": "west"}',
  })

  it('has its files read in any case of their names, and warns of those that are skipped', () => {
    const read = config('-config-dir=/c', files)
    assert.deepEqual([read.dataDir, read.datacenter], ['/d', 'east'])
    assert.equal(read.warnings.length, 3)
    assertMentions(read.warnings, '/c/c.conf', '/c/d.json~', '/c/e.json')
    matchSnapshot(read.warnings)
  })

  it('may be given with either flag, and so may a file', () => {
    assert.equal(config('-config-file=/c', files).datacenter, 'east')
    assert.equal(config('-data-dir=/d -config-dir=/c/b.Hcl', files).datacenter, 'east')
  })
})
