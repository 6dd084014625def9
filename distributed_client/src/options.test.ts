import assert from 'node:assert/strict'
import { matchSnapshot } from '../../test/snapshot.ts'
import { parseOptions, type ReportOptions } from './options.ts'

function optionsOf(args: string[], env: Record<string, string> = {}): ReportOptions {
  const parsed = parseOptions(args, env)
  assert.ok('options' in parsed, JSON.stringify(parsed))
  return parsed.options
}

describe('parseOptions of the client', () => {
  it('asks the registry by its name, every second', () => {
    assert.deepEqual(optionsOf([]), {
      registry: 'http://consul.service.consul:8500',
      dns: undefined,
      service: 'distributed_app',
      interval: 1000,
      once: false,
      changes: false,
      json: false,
      help: false,
    })
  })

  it('asks where the commands of the registry ask, unless it has an address of its own', () => {
    assert.equal(optionsOf([], { CONSUL_HTTP_ADDR: '127.0.0.1:8501' }).registry, '127.0.0.1:8501')
    const both = { CONSUL_HTTP_ADDR: 'https://a:8501', REGISTRY_URL: 'http://b:8500' }
    assert.equal(optionsOf([], both).registry, 'http://b:8500')
    const empty = { CONSUL_HTTP_ADDR: '', REGISTRY_URL: '', DNS_SERVER: '' }
    assert.deepEqual(optionsOf([], empty), optionsOf([]))
  })

  it('reads times with a unit, and seconds without one', () => {
    const table: [string, number][] = [
      ['1', 1000],
      ['0.5', 500],
      ['.5', 500],
      ['250ms', 250],
      ['2s', 2000],
      ['1m', 60_000],
    ]
    for (const [text, millis] of table) assert.equal(optionsOf(['--interval', text]).interval, millis)
  })

  it('reads DNS servers, with the port of DNS unless another is given', () => {
    const table: [string, string][] = [
      ['172.17.0.1', '172.17.0.1:53'],
      ['127.0.77.17:8600', '127.0.77.17:8600'],
      ['fd00::1', '[fd00::1]:53'],
      ['[fd00::1]:8600', '[fd00::1]:8600'],
    ]
    for (const [text, server] of table) assert.equal(optionsOf(['--dns', text]).dns, server)
  })

  it('takes the environment, and the command line before it', () => {
    const env = { REGISTRY_URL: 'http://env:8500', DNS_SERVER: '10.0.77.22' }
    assert.equal(optionsOf([], env).registry, 'http://env:8500')
    assert.equal(optionsOf(['--registry=http://word:8500'], env).registry, 'http://word:8500')
    assert.equal(optionsOf([], env).dns, '10.0.77.22:53')
  })

  it('says every mistake at once', () => {
    const args = ['--once=yes', 'word', '--bogus', '--interval', '0', '--dns', 'host1', '--service=', '--registry', 'x']
    const parsed = parseOptions(args, {})
    assert.ok('errors' in parsed)
    assert.equal(parsed.errors.length, 7)
    matchSnapshot(parsed.errors)
  })
})
