import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { HclError, parseHcl } from './hcl.ts'

describe('HCL', () => {
  it('keys have values, blocks come in lists, and line ends and commas are free', () => {
    const text = `# The first
      data_dir = "/opt/consul", server = true // yes
      acl { enabled = true default_policy = "deny" }
      service { name = "a" }
      service = { name = "b" }
      /* limits of
         all kinds */
      limits = { http_max_conns_per_client = -1 }
      retry_join = ["one", "two",]
      "quoted" = [{ a = 1 }, [false]]`
    assert.deepEqual(parseHcl(text), {
      data_dir: '/opt/consul',
      server: true,
      acl: [{ enabled: true, default_policy: 'deny' }],
      service: [{ name: 'a' }, { name: 'b' }],
      limits: [{ http_max_conns_per_client: -1 }],
      retry_join: ['one', 'two'],
      quoted: [{ a: 1 }, [false]],
    })
    assert.deepEqual(parseHcl(''), {})
  })

  it('names before a block are blocks around it', () => {
    assert.deepEqual(parseHcl('service "web" x { port = 80 }'), { service: [{ web: [{ x: [{ port: 80 }] }] }] })
  })

  it('numbers are decimal, hexadecimal, octal or broken', () => {
    assert.deepEqual(parseHcl('a = 10 b = 0x1F c = 010 d = -1.5 e = 2e3 f = 0'), {
      a: 10,
      b: 31,
      c: 8,
      d: -1.5,
      e: 2000,
      f: 0,
    })
  })

  // The values that Consul 1.8.7 made of them, in node_meta.
  it('texts know escapes, leave templates alone, and go over lines between markers', () => {
    const text = String.raw`
a = "x\ty\\ \"q\" \u00e9 \x41 \101"
b = "${'$'}{ "in" } $${'$'}{x} ${'$'}{a{b}c}"
c = <<EOF
 one
  two
EOF
d = <<-EOF
    one
      two
    EOF
e = <<-EOF
    one
  two
    EOF
f = <<EOF
one
  EOF
`
    assert.deepEqual(parseHcl(text), {
      a: 'x\ty\\ "q" é A A',
      b: ['$', '{ "in" } $$', '{x} $', '{a{b}c}'].join(''),
      c: ' one\n  two\n',
      d: 'one\n  two\n',
      e: '    one\n  two\n',
      f: 'one\n  ',
    })
  })

  it('a mistake is named with its line and column, and what was expected', () => {
    for (const [text, place] of [
      ['a = 1\nb = yes', '2:5'],
      ['bind = 127.0.0.1', '1:8'],
      ['ttl = 5m', '1:7'],
      ['a =', '1:4'],
      ['a = ["x" "y"]', '1:10'],
      ['a { b = 1', '1:10'],
      ['a = 1 }', '1:7'],
      ['a b = 1', '1:5'],
      ['a = "x\ny"', '1:5'],
      ['a = "\\d"', '1:6'],
      ['a = 1 /* b', '1:7'],
      ['a = <<EOF\nb\n', '2:1'],
    ] as const) {
      assert.throws(
        () => parseHcl(text),
        (error) => error instanceof HclError && mentions(error, `At ${place}: `) && matchSnapshot(error.message),
        text,
      )
    }
  })

  it('keys may be named like parts of objects', () => {
    const read = parseHcl('__proto__ = 1 constructor { a = 1 }')
    assert.deepEqual(Object.keys(read), ['__proto__', 'constructor'])
  })
})
