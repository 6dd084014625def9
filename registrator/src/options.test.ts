import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { type CommandLineOptions, parseOptions, runningArguments, usage, withRunningOptions } from './options.ts'

function optionsOf(args: string[], env: Record<string, string> = {}): CommandLineOptions {
  const parsed = parseOptions(args, env)
  assert.equal(parsed.kind, 'run', JSON.stringify(parsed))
  return (parsed as { options: CommandLineOptions }).options
}

function errorsOf(args: string[]): { errors: string[]; usage: boolean } {
  const parsed = parseOptions(args, {})
  assert.equal(parsed.kind, 'mistakes')
  return parsed as { errors: string[]; usage: boolean }
}

describe('parseOptions of the registrator', () => {
  it('takes values without the quotes and blanks around them', () => {
    const { registry, rules } = optionsOf([
      '-ip="10.0.0.5"',
      '-names=both\r',
      '-internal=no',
      'consul://127.0.0.1:9500\r',
    ])
    assert.deepEqual(
      [registry, rules.ip, rules.naming, rules.internal],
      ['http://127.0.0.1:9500', '10.0.0.5', 'both', false],
    )
  })

  it('needs only the address of a registry', () => {
    const options = optionsOf(['consul://127.0.0.1:8500'])
    assert.equal(options.registry, 'http://127.0.0.1:8500')
    assert.equal(options.resync, 60_000)
    assert.equal(options.retryAttempts, -1)
    assert.equal(optionsOf(['-once', 'consul://']).retryAttempts, 0)
    assert.deepEqual(options.rules, {
      ip: undefined,
      internal: false,
      explicit: false,
      tags: '',
      ipLabel: undefined,
      deregister: 'always',
      health: 'check',
      paused: 'critical',
      drain: 'critical',
      network: undefined,
      ipv6: false,
      prefix: 'SERVICE_',
      labels: new Set(['prometheus']),
      naming: undefined,
      severalNames: false,
      ttl: 0,
    })
  })

  it('reads options as Go does: one dash or two, with = or the next word, switches alone or with =', () => {
    const options = optionsOf([
      '-ip=10.0.77.17',
      '--tags',
      'a,b\\,c',
      '-internal',
      '-cleanup=false',
      '--explicit=true',
      '-deregister',
      'on-success',
      '-ttl',
      '30',
      '-ttl-refresh=10',
      '-retry-attempts',
      '-1',
      '-useIpFromLabel',
      'net.ip',
      '-hostname=host3',
      'consul://registry:8500',
    ])
    assert.deepEqual(options.rules, {
      ip: '10.0.77.17',
      internal: true,
      explicit: true,
      tags: 'a,b\\,c',
      ipLabel: 'net.ip',
      deregister: 'on-success',
      health: 'check',
      paused: 'critical',
      drain: 'critical',
      network: undefined,
      ipv6: false,
      prefix: 'SERVICE_',
      labels: new Set(['prometheus']),
      naming: undefined,
      severalNames: false,
      ttl: 30_000,
    })
    assert.equal(options.ttlRefresh, 10_000)
    assert.equal(options.hostname, 'host3')
    assert.equal(options.registry, 'http://registry:8500')
  })

  it('knows where a registry is', () => {
    const table: [string, Record<string, string>, string][] = [
      ['consul://', {}, 'http://127.0.0.1:8500'],
      ['consul://', { CONSUL_HTTP_ADDR: '10.0.77.17:8501' }, 'http://10.0.77.17:8501'],
      ['consul://host1.node.consul', {}, 'http://host1.node.consul:8500'],
      ['consul://[fd00::1]:8500', {}, 'http://[fd00::1]:8500'],
      ['http://10.0.77.17:80', {}, 'http://10.0.77.17:80'],
      ['consul-tls://10.0.77.17:8501', {}, 'https://10.0.77.17:8501'],
      ['consul-unix:///run/consul.sock', {}, 'unix:///run/consul.sock'],
      ['consul://', { CONSUL_HTTP_ADDR: 'unix:///run/consul.sock' }, 'unix:///run/consul.sock'],
      ['consul://', { CONSUL_HTTP_ADDR: 'https://10.0.77.17:8501' }, 'https://10.0.77.17:8501'],
      ['https://registry:8501/', {}, 'https://registry:8501'],
    ]
    for (const [text, env, expected] of table) assert.equal(optionsOf([text], env).registry, expected)
  })

  it('takes the programs whose labels count from the environment, too', () => {
    const programs = (args: string[], env = {}) => [...optionsOf([...args, 'consul://'], env).rules.labels]
    assert.deepEqual(programs(['-labels=traefik,prometheus']), ['traefik', 'prometheus'])
    const env = { REGISTRATOR_LABELS: 'Traefik, prometheus' }
    assert.deepEqual(programs([], env), ['traefik', 'prometheus'])
    assert.deepEqual(programs(['-labels='], env), [])
    matchSnapshot(errorsOf(['-labels=caddy', 'consul://']).errors)
  })

  it('takes an IPv6 address with brackets and without', () => {
    for (const ip of ['fd00::1', '[fd00::1]']) assert.equal(optionsOf([`-ip=${ip}`, 'consul://']).rules.ip, 'fd00::1')
    assertMentions(errorsOf(['-ip=[10.0.77.17]', 'consul://']).errors, '-ip', '10.0.77.17')
  })

  it('says every mistake at once', () => {
    const { errors, usage } = errorsOf([
      '-ttl=5',
      '-deregister=never',
      '-retry-interval=0',
      '-resync',
      'soon',
      '-ip=host3',
      '-internal=perhaps',
      '-bogus',
      'etcd://127.0.0.1',
    ])
    assert.equal(usage, false)
    assert.equal(errors.length, 8)
    matchSnapshot(errors)
  })

  it('waits as long as a timer can where it is told to wait longer', () => {
    assert.equal(optionsOf(['-retry-interval=2147483648', 'consul://']).retryInterval, 2_147_483_647)
  })

  it('a refresh must come before the end of the TTL', () => {
    matchSnapshot(errorsOf(['-ttl=5', '-ttl-refresh=5', 'consul://']).errors)
  })

  it('says which options have no meaning together', () => {
    const together = (...args: string[]) => errorsOf([...args, 'consul://']).errors.join()
    matchSnapshot(together('-network=n1'))
    matchSnapshot(together('-once', '-ttl=5', '-ttl-refresh=2'))
    matchSnapshot(together('-docker=a=unix:///a.sock', '-hostname=b'))
  })

  it('wants exactly one registry, after the options', () => {
    assert.equal(errorsOf([]).usage, true)
    matchSnapshot(errorsOf([]).errors)
    assert.equal(errorsOf(['consul://a', 'consul://b']).usage, true)
    matchSnapshot(errorsOf(['consul://a', '-internal']).errors)
    matchSnapshot(errorsOf(['explain', 'web', '-internal']).errors)
    assert.equal(errorsOf(['-ip=0.0.0.0', 'consul://']).errors.length, 1)
    matchSnapshot(errorsOf(['-ip']).errors[0])
  })

  it('explains with the options of the registrator that runs beside it, unless it is told others', () => {
    const running = ['-ip', '10.0.77.22', 'consul://registry']
    const asked = (...args: string[]) => withRunningOptions(['explain', ...args], running).join(' ')
    assert.equal(asked('web'), 'explain -ip 10.0.77.22 web consul://registry')
    assert.equal(asked('-internal', 'web'), 'explain -internal web')
    assert.equal(asked('web', 'consul://'), 'explain web consul://')
    assert.deepEqual(withRunningOptions(['explain', 'web'], undefined), ['explain', 'web'])
    assert.deepEqual(withRunningOptions(['-once', 'consul://'], running), ['-once', 'consul://'])
  })

  it('is ready when what the one that runs beside it needs answers', () => {
    const asked = (running: string[] | undefined) => parseOptions(withRunningOptions(['ready'], running), {})
    const own = [{ name: undefined, host: undefined }]
    const registry = 'http://registry:8500'
    assert.deepEqual(asked(['-ip=10.0.77.22', 'consul://registry']), { kind: 'ready', engines: own, registry })
    assert.deepEqual(asked(undefined), { kind: 'ready', engines: own, registry: 'http://127.0.0.1:8500' })
    for (const [address, host] of [
      [':2375', 'tcp://127.0.0.1:2375'],
      ['[::1]:1234', 'tcp://[::1]:1234'],
    ] as const) {
      const engines = [{ name: undefined, host }]
      assert.deepEqual(asked(['socket-proxy', address]), { kind: 'ready', engines, registry: undefined })
    }
  })

  it('finds the options of the one beside it also behind an init', () => {
    const program = '/usr/local/lib/rollcall/registrator.mjs'
    const options = ['-ip', '10.0.77.22', 'consul://registry']
    assert.deepEqual(runningArguments(['node', program, ...options], program), options)
    assert.deepEqual(
      runningArguments(['/sbin/docker-init', '--', '/usr/local/bin/registrator', ...options], program),
      options,
    )
    assert.equal(runningArguments(['/sbin/init'], program), undefined)
  })

  it('the socket that only shows needs no more than a place', () => {
    assert.deepEqual(parseOptions(['socket-proxy'], {}), {
      kind: 'socket-proxy',
      place: { host: '0.0.0.0', port: 2375 },
    })
    matchSnapshot(errorsOf(['socket-proxy', 'x', 'y']).errors)
  })

  it('helps, and says its version when that is all it is asked', () => {
    for (const word of ['-help', '--help', '-h']) assert.equal(parseOptions([word], {}).kind, 'help')
    assert.equal(parseOptions(['--version'], {}).kind, 'version')
    assert.equal(parseOptions(['version'], {}).kind, 'version')
    assert.equal(parseOptions(['-version', 'consul://'], {}).kind, 'run')
    for (const line of usage.split('\n')) assert.ok(line.length <= 120, line)
  })
})
