/** Options and configuration folders as people type and leave them. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { config, errors, fakeHost } from '../../test/fake-host.ts'
import { configure } from './configure.ts'

/** Asserts the facts of the only message in a list, and pins its wording. */
function assertMessage(messages: readonly string[], ...facts: [string, ...string[]]): void {
  assert.equal(messages.length, 1, messages.join('\n'))
  assertMentions(messages, ...facts)
  matchSnapshot(messages[0])
}

describe('options as people type them', () => {
  const typed = (...words: string[]) => config(['-data-dir=/d', ...words])

  it('addresses lose their quotes and blanks, and commas separate them', () => {
    for (const given of ['"10.0.0.1 b:8301"', ' "10.0.0.1", “b:8301”\r', "'10.0.0.1';b:8301"]) {
      const { retryJoin, warnings } = typed(`-retry-join=${given}`)
      assert.deepEqual([retryJoin, warnings], [['10.0.0.1', 'b:8301'], []], given)
    }
    const { bind, clients, recursors } = typed('-bind="10.0.77.22"', '-client=127.0.0.1,::1', '-recursor="10.0.0.53"')
    assert.deepEqual([bind, clients, recursors], ['10.0.77.22', ['127.0.0.1', '::1'], ['10.0.0.53']])
  })

  it('an address to join counts without the length of its network, and one that is none gets a warning', () => {
    const { retryJoin, warnings } = typed('-retry-join=10.0.0.1/24 fd00::1/64', '-join=10.0.0')
    assert.deepEqual(retryJoin, ['10.0.0.1', 'fd00::1'])
    assertMentions(warnings, '"10.0.0"', '10.0.0.1/24', 'fd00::1/64')
    matchSnapshot(warnings)
  })

  it('names of the web page may be a list, and addresses copied from a browser', () => {
    const { web, warnings } = typed('-ui-host-name="http://A.example:8500/ui/",b.example.', '-ui-host-name=*.example')
    assert.deepEqual(web?.hostNames, ['a.example', 'b.example', '*.example'])
    assertMessage(warnings, 'ui_config.host_names', '*.example')
  })

  it('a domain counts without quotes, blanks and dots around it', () => {
    for (const given of ['"lan"', 'lan\r', '.lan.']) assert.equal(typed(`-domain=${given}`).domain, 'lan', given)
    assertMessage(typed('-domain=my lan').warnings, 'my lan')
  })

  it('a value with which DNS does not start is a mistake, unless DNS is off', () => {
    assertMessage(errors('-data-dir=/d -recursor=dns.example'), 'dns.example')
    assertMessage(errors('-data-dir=/d -alt-domain=a..b'), 'alt_domain')
    assertMessage(typed('-recursor=dns.example', '-dns-port=-1').warnings, 'dns.example')
  })

  it('~/ is the home folder, except for an agent that has a folder called ~ already', () => {
    const file = { '/home/me/c.hcl': 'backup { interval = "1h", folder = "~/saved" }' }
    const words = '-server -data-dir=~/data -config-file=~/c.hcl'
    const { dataDir, backup } = config(words, fakeHost(file))
    assert.deepEqual([dataDir, backup?.folder], ['/home/me/data', '/home/me/saved'])
    const former = config('-data-dir=~/data', fakeHost({ '~/data/node.json': '{}' }))
    assert.equal(former.dataDir, '~/data')
    assertMessage(former.warnings, 'data_dir', '~/data')
  })

  it('a flag with a typographic dash is named', () => {
    assertMessage(errors('-data-dir=/d –server'), '–server', '-server')
  })

  it('a truth may be yes, no, on or off', () => {
    assert.deepEqual([typed('-server=Yes').server, typed('-server="off"').server], [true, false])
  })

  it('several pairs in one flag get a warning', () => {
    assertMessage(typed('-node-meta=a:1,b:2').warnings, '-node-meta', 'a:1,b:2')
  })

  it('a gossip key without its last character is told so', () => {
    const key = Buffer.alloc(32, 5).toString('base64').slice(0, -1)
    assertMessage(errors(`-data-dir=/d -encrypt=${key}`), '"="')
  })
})

describe('a configuration folder as people leave it', () => {
  const web = (more: object) => JSON.stringify({ service: { name: 'web', ...more } })
  const read = (files: Record<string, string>) => config('-data-dir=/d -config-dir=/c', fakeHost(files))

  it('a service or check of two files gets a warning that says which one counts', () => {
    const check = 'check { name = "disk", ttl = "1m" }'
    const { warnings } = read({ '/c/a.json': web({}), '/c/b.json': web({}), '/c/c.hcl': check, '/c/d.hcl': check })
    assert.equal(warnings.length, 2)
    assertMentions(warnings, '/c/a.json', '/c/b.json', '/c/c.hcl', '/c/d.hcl')
    matchSnapshot(warnings)
  })

  it('a file with the name of a copy gets a warning', () => {
    for (const copy of ['site_old.hcl', 'site - Copy.hcl', 'site (1).hcl', 'site.bak.hcl', 'site copy 2.hcl']) {
      const { warnings } = read({ '/c/site.hcl': '', [`/c/${copy}`]: '', '/c/site_tls.hcl': '' })
      assertMessage(warnings, `/c/${copy}`, 'site.hcl')
    }
  })

  it('files of Emacs and macOS are skipped, other hidden ones are read', () => {
    const { warnings, nodeName } = read({ '/c/.#a.hcl': '\0', '/c/._a.hcl': '\0', '/c/.a.hcl': 'node_name = "n"' })
    assert.deepEqual([nodeName, warnings.length], ['n', 2])
  })

  it('a file that was skipped is named beside the mistakes', () => {
    const configured = configure(['-config-dir=/c'], fakeHost({ '/c/site.hcl.txt': 'data_dir = "/d"' }), false)
    assertMentions(JSON.stringify(configured), 'data_dir cannot be empty', '/c/site.hcl.txt')
  })

  it('a service with an address that is none gets a warning', () => {
    assertMessage(read({ '/c/a.json': web({ address: '10.0.0.9/24' }) }).warnings, '/c/a.json', '10.0.0.9')
  })

  it('mistakes name their cause', () => {
    for (const text of [
      '{"Name":"web","Port":80}',
      'node_name = “a”',
      "node_name = 'a'",
      '// ours\n{"node_name": "a"}',
    ]) {
      matchSnapshot(errors('-data-dir=/d -config-file=/a', fakeHost({ '/a': text })))
    }
  })
})
