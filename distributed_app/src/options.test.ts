import assert from 'node:assert/strict'
import { matchSnapshot } from '../../test/snapshot.ts'
import { parseOptions } from './options.ts'

const parse = (args: string[], env: Record<string, string> = {}) => parseOptions(args, env, 'host1')

describe('parseOptions of the application', () => {
  it('asks the agent of its own host unless told otherwise', () => {
    assert.deepEqual(parse([]), {
      options: {
        registry: 'http://host1.node.consul:8500',
        address: '',
        bind: '0.0.0.0',
        ports: [2001, 2002],
        dns: undefined,
        redis: 'redis',
        help: false,
      },
    })
  })

  it('takes the environment, and the command line before it', () => {
    const env = { REGISTRY_URL: 'http://env:8500', DNS_SERVER: '10.0.77.22', PORT: '3001', BIND_ADDRESS: '' }
    const { options } = parse(['--registry', 'http://127.0.77.22:8500', '--dns=127.0.77.22:8600'], env) as {
      options: { registry: string; dns: string; ports: number[]; bind: string }
    }
    assert.equal(options.registry, 'http://127.0.77.22:8500')
    assert.equal(options.dns, '127.0.77.22:8600')
    assert.deepEqual(options.ports, [3001, 3002])
    assert.equal(options.bind, '0.0.0.0')
  })

  it('finds the agent where the commands of the registry do, unless it has an address of its own', () => {
    const registry = (env: Record<string, string>) => {
      const parsed = parse([], env)
      assert.ok('options' in parsed)
      return parsed.options.registry
    }
    assert.equal(registry({ CONSUL_HTTP_ADDR: '127.0.0.1:8501' }), '127.0.0.1:8501')
    assert.equal(registry({ CONSUL_HTTP_ADDR: 'https://a:8501', REGISTRY_URL: 'http://b:8500' }), 'http://b:8500')
    assert.equal(registry({ CONSUL_HTTP_ADDR: '', REGISTRY_URL: '' }), 'http://host1.node.consul:8500')
  })

  it('says every mistake at once', () => {
    const parsed = parse(['--port', '0', '--bogus', 'word', '--bind=', '--dns', 'host1', '--registry', 'host1:8500'])
    assert.ok('errors' in parsed)
    assert.equal(parsed.errors.length, 6)
    matchSnapshot(parsed.errors)
  })
})
