/** Options and configuration folders as people type and leave them. */
import assert from 'node:assert/strict'
import { config, fakeHost, mistakes } from '../../../test/fake-host.ts'
import { configure } from './configure.ts'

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
    assert.deepEqual(warnings, [
      'start_join must be an IP address or a host name, got "10.0.0"; no agent is found there',
      'retry_join: "10.0.0.1/24" is read as 10.0.0.1; leave out the length of the network',
      'retry_join: "fd00::1/64" is read as fd00::1; leave out the length of the network',
    ])
  })

  it('names of the web page may be a list, and addresses copied from a browser', () => {
    const { web, warnings } = typed('-ui-host-name="http://A.example:8500/ui/",b.example.', '-ui-host-name=*.example')
    assert.deepEqual(web?.hostNames, ['a.example', 'b.example', '*.example'])
    assert.deepEqual(warnings, ['ui_config.host_names must be an IP address or a host name, got "*.example"'])
  })

  it('a domain counts without quotes, blanks and dots around it', () => {
    for (const given of ['"lan"', 'lan\r', '.lan.']) assert.equal(typed(`-domain=${given}`).domain, 'lan', given)
    assert.match(typed('-domain=my lan').warnings.join(), /^domain must be a name such as "consul", got "my lan"/)
  })

  it('a value with which DNS does not start is a mistake, unless DNS is off', () => {
    assert.match(mistakes('-data-dir=/d -recursor=dns.example').join(), /^expected a recursor to be an IP address/)
    assert.match(mistakes('-data-dir=/d -alt-domain=a..b').join(), /^expected alt_domain to be a domain/)
    assert.match(typed('-recursor=dns.example', '-dns-port=-1').warnings.join(), /^expected a recursor/)
  })

  it('~/ is the home folder, except for an agent that has a folder called ~ already', () => {
    const file = { '/home/me/c.hcl': 'backup { interval = "1h", folder = "~/saved" }' }
    const words = '-server -data-dir=~/data -config-file=~/c.hcl'
    const { dataDir, backup } = config(words, fakeHost(file))
    assert.deepEqual([dataDir, backup?.folder], ['/home/me/data', '/home/me/saved'])
    const former = config('-data-dir=~/data', fakeHost({ '~/data/node.json': '{}' }))
    assert.equal(former.dataDir, '~/data')
    assert.match(former.warnings.join(), /^data_dir: "~\/data" is in the folder called "~"/)
  })

  it('a flag with a typographic dash is named', () => {
    assert.deepEqual(mistakes('-data-dir=/d –server'), ['–server begins with a typographic dash; write -server'])
  })

  it('a truth may be yes, no, on or off', () => {
    assert.deepEqual([typed('-server=Yes').server, typed('-server="off"').server], [true, false])
  })

  it('several pairs in one flag get a warning', () => {
    assert.match(typed('-node-meta=a:1,b:2').warnings.join(), /^-node-meta: "a:1,b:2" is one value/)
  })

  it('a gossip key without its last character is told so', () => {
    const key = Buffer.alloc(32, 5).toString('base64').slice(0, -1)
    assert.match(mistakes(`-data-dir=/d -encrypt=${key}`).join(), /the "=" at its end is missing/)
  })
})

describe('a configuration folder as people leave it', () => {
  const web = (more: object) => JSON.stringify({ service: { name: 'web', ...more } })
  const read = (files: Record<string, string>) => config('-data-dir=/d -config-dir=/c', fakeHost(files))

  it('a service or check of two files gets a warning that says which one counts', () => {
    const check = 'check { name = "disk", ttl = "1m" }'
    const { warnings } = read({ '/c/a.json': web({}), '/c/b.json': web({}), '/c/c.hcl': check, '/c/d.hcl': check })
    assert.deepEqual(warnings, [
      'service "web" is defined in /c/a.json and in /c/b.json; the last counts. Remove one, or give it another id',
      'check "disk" is defined in /c/c.hcl and in /c/d.hcl; the last counts. Remove one, or give it another id',
    ])
  })

  it('a file with the name of a copy gets a warning', () => {
    for (const copy of ['site_old.hcl', 'site - Copy.hcl', 'site (1).hcl', 'site.bak.hcl', 'site copy 2.hcl']) {
      const { warnings } = read({ '/c/site.hcl': '', [`/c/${copy}`]: '', '/c/site_tls.hcl': '' })
      assert.deepEqual(warnings, [`/c/${copy} looks like a copy of site.hcl, and is read too; move it out of /c`])
    }
  })

  it('files of Emacs and macOS are skipped, other hidden ones are read', () => {
    const { warnings, nodeName } = read({ '/c/.#a.hcl': '\0', '/c/._a.hcl': '\0', '/c/.a.hcl': 'node_name = "n"' })
    assert.deepEqual([nodeName, warnings.length], ['n', 2])
  })

  it('a file that was skipped is named beside the mistakes', () => {
    const configured = configure(['-config-dir=/c'], fakeHost({ '/c/site.hcl.txt': 'data_dir = "/d"' }), false)
    assert.match(JSON.stringify(configured), /data_dir cannot be empty.*skipping file \/c\/site.hcl.txt/)
  })

  it('a service with an address that is none gets a warning', () => {
    assert.match(
      read({ '/c/a.json': web({ address: '10.0.0.9/24' }) }).warnings.join(),
      /^\/c\/a.json: .*write 10.0.0.9$/,
    )
  })

  it('mistakes name their cause', () => {
    const said = (text: string) => mistakes('-data-dir=/d -config-file=/a', fakeHost({ '/a': text })).join()
    assert.match(said('{"Name":"web","Port":80}'), /key Name; a service is written as \{"service": \{…\}\}/)
    assert.match(said('node_name = “a”'), /“ is a typographic quotation mark/)
    assert.match(said("node_name = 'a'"), /write " instead of '/)
    assert.match(said('// ours\n{"node_name": "a"}'), /JSON has no comments/)
  })
})
