/**
 * The `consul` command of a real Consul 1.8.7 drives our agents: it says the same words, and ends with the same code, as
 * when it talks to its own (recorded with three servers of that version).
 */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster, Process, run, until } from '../processes/cluster.ts'
import { consulBinary } from './consul.ts'

describe('the command of a real Consul', () => {
  const cluster = new Cluster(2)
  const [server, client] = [cluster.host(1), cluster.host(2)]
  const environment = { CONSUL_HTTP_ADDR: `${server.address}:8500` }
  let binary = ''

  before(async function () {
    const found = consulBinary()
    if (found === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul whose command this is')
      return this.skip()
    }
    binary = found
    server.start('-server', '-bootstrap-expect=1')
    client.start(`-retry-join=${server.address}`, '-node-meta=rack:r1')
    const nodes = () => server.json<unknown[]>('/v1/catalog/nodes')
    await until('both to be in the catalog', async () => (await nodes()).length === 2)
    // Told here, for agents do so after 15 s; they are in the catalog 5 s later.
    const place = { Error: 0.1, Adjustment: 0, Height: 0.001 }
    for (const [at, Node] of ['host1', 'host2'].entries()) {
      const Coord = { Vec: [at / 100, 0, 0, 0, 0, 0, 0, 0], ...place }
      await server.http('PUT', '/v1/coordinate/update', JSON.stringify({ Node, Coord }))
    }
  })
  after(() => cluster.end())

  /** Words are parted by blanks, unless they are given apart. */
  const consul = (words: string | readonly string[]) =>
    run(typeof words === 'string' ? words.split(' ') : words, binary, environment)

  /** Runs them one after the other. The code is 0 unless said otherwise. */
  async function say(lines: readonly [words: string | readonly string[], said: string | RegExp, code?: number][]) {
    for (const [words, said, code = 0] of lines) {
      const { code: ended, output } = await consul(words)
      const what = `consul ${[words].flat().join(' ')}: ${output}`
      if (typeof said === 'string') assert.equal(output, said === '' ? '' : `${said}\n`, what)
      else assert.match(output, said, what)
      assert.equal(ended, code, what)
    }
  }

  /** The table that the command prints, without the blanks between columns. */
  async function table(words: string): Promise<string[]> {
    const { code, output } = await consul(words)
    assert.equal(code, 0, output)
    return output
      .trimEnd()
      .split('\n')
      .map((line) => line.trimEnd().replaceAll(/ {2,}/g, '|'))
  }

  it('members, in both pools, by status, with tags', async () => {
    const row = (name: string, address: string, port: number, type: string, segment: string) =>
      `${name}|${address}:${port}|alive|${type}|1.14.11|2|dc1|${segment}`
    const head = 'Node|Address|Status|Type|Build|Protocol|DC|Segment'
    assert.deepEqual(await table('members'), [
      head,
      row('host1', server.address, 8301, 'server', '<all>'),
      row('host2', client.address, 8301, 'client', '<default>'),
    ])
    assert.deepEqual(await table('members -wan'), [head, row('host1.dc1', server.address, 8302, 'server', '<all>')])
    assert.equal((await table('members -status=alive')).length, 3)
    const detailed = await table('members -detailed')
    assert.match(detailed[1]!, /^host1\|[\d.:]+\|alive\|acls=0,.*build=1\.14\.11:,dc=dc1,.*id=.*,role=consul,/)
    assert.match(detailed[2]!, /^host2\|[\d.:]+\|alive\|acls=0,build=1\.14\.11:,dc=dc1,id=.*,role=node,/)
    await say([
      ['members -status=^left$', '', 2],
      [
        'members -segment=foo',
        'Error retrieving members: Unexpected response code: 500 (Network segments are not supported in this version of Consul)',
        1,
      ],
    ])
  })

  it('info, in all its groups', async () => {
    const { output } = await consul('info')
    const groups = output.split('\n').filter((line) => /^\w+:$/.test(line))
    for (const group of ['agent', 'build', 'consul', 'raft', 'serf_lan', 'serf_wan']) {
      assert.ok(groups.includes(`${group}:`), `${group} in ${groups}`)
    }
    for (const line of [
      'leader = true',
      'state = Leader',
      'version = 1.14.11',
      `leader_addr = ${server.address}:8300`,
    ]) {
      assert.ok(output.includes(`\t${line}\n`), `${line} in ${output}`)
    }
  })

  it('kv put, with everything that can be said about it', async () => {
    writeFileSync(join(cluster.folder, 'value'), 'from a file')
    writeFileSync(join(cluster.folder, 'large'), 'x'.repeat(524_289))
    await say([
      ['kv put foo bar', 'Success! Data written to: foo'],
      ['kv get foo', 'bar'],
      ['kv put -flags=42 foo baz', 'Success! Data written to: foo'],
      [
        'kv get -detailed foo',
        /^CreateIndex +\d+\nFlags +42\nKey +foo\nLockIndex +0\nModifyIndex +\d+\nSession +-\nValue +baz\n$/,
      ],
      ['kv put -cas -modify-index=1 foo q', 'Error! Did not write to foo: CAS failed', 1],
      ['kv put -cas -modify-index=0 newk q', 'Must specify -modify-index with -cas!', 1],
      ['kv put -base64 b64 aGk=', 'Success! Data written to: b64'],
      ['kv get b64', 'hi'],
      [`kv put file @${cluster.folder}/value`, 'Success! Data written to: file'],
      ['kv get file', 'from a file'],
      ['kv put -acquire foo', 'Error! Missing -session (required with -acquire and -release)', 1],
      ['kv put', 'Error! Missing KEY argument', 1],
      [
        `kv put large @${cluster.folder}/large`,
        /^Error! Failed writing data: Unexpected response code: 413 \(Request body\(524289 bytes\) too large, max size: 524288 bytes\./,
        1,
      ],
    ])
    const index = (await server.json<{ ModifyIndex: number }[]>('/v1/kv/foo'))[0]?.ModifyIndex
    await say([[`kv put -cas -modify-index=${index} foo new`, 'Success! Data written to: foo']])
  })

  it('kv put with a session: acquired, refused to another, released', async () => {
    const session = async () =>
      ((await (await server.http('PUT', '/v1/session/create', '{"LockDelay":"0s"}')).json()) as { ID: string }).ID
    const [one, other] = [await session(), await session()]
    await say([
      [`kv put -acquire -session=${one} held 1`, 'Success! Lock acquired on: held'],
      [`kv put -acquire -session=${other} held 2`, 'Error! Did not acquire lock', 1],
      ['kv get -detailed held', new RegExp(`\\nLockIndex +1\\n.*\\nSession +${one}\\nValue +1\\n$`)],
      [`kv put -release -session=${one} held 3`, 'Success! Lock released on: held'],
    ])
  })

  it('kv get, export, import and delete', async () => {
    const exported = [
      { key: 'tree/a', flags: 0, value: 'MQ==' },
      { key: 'tree/b/c', flags: 7, value: 'Mg==' },
    ]
    await say([
      [['kv', 'import', JSON.stringify(exported)], 'Imported: tree/a\nImported: tree/b/c'],
      ['kv get -recurse tree', 'tree/a:1\ntree/b/c:2'],
      ['kv get -recurse -detailed tree/b', /^CreateIndex +\d+\nFlags +7\nKey +tree\/b\/c\n/],
      ['kv get -keys tree/', 'tree/a\ntree/b/'],
      ['kv get -keys -separator= tree/', 'tree/a\ntree/b/c'],
      ['kv get -base64 tree/a', 'MQ=='],
      ['kv get -stale tree/a', '1'],
      ['kv export tree', JSON.stringify(exported, undefined, '\t')],
      ['kv get nope', 'Error! No key exists at: nope', 1],
      ['kv get', 'Error! Missing KEY argument', 1],
      ['kv delete -cas -modify-index=1 tree/a', 'Error! Did not delete key tree/a: CAS failed', 1],
      ['kv delete tree/a', 'Success! Deleted key: tree/a'],
      ['kv delete nope', 'Success! Deleted key: nope'],
      ['kv delete -recurse tree', 'Success! Deleted keys with prefix: tree'],
      ['kv export tree', '[]'],
      ['kv get -datacenter=nowhere foo', 'Error querying Consul agent: Unexpected response code: 500', 1],
    ])
  })

  it('services register and deregister; catalog, with every way to choose', async () => {
    const file = join(cluster.folder, 'service.json')
    writeFileSync(
      file,
      JSON.stringify({ service: { name: 'filed', port: 1, check: { ttl: '1h', status: 'passing' } } }),
    )
    await say([
      ['services register -name=web -port=80 -tag=a -tag=b -meta=k=v', 'Registered service: web'],
      [`services register ${file}`, 'Registered service: filed'],
      ['services register', 'Service registration requires at least one argument or flags.', 1],
      ['services deregister -id=nope', 'Deregistered service: nope'],
    ])
    await until(
      'the services to be in the catalog',
      async () => Object.keys(await server.json<object>('/v1/catalog/services')).length === 3,
    )
    const nodes = async (words: string) =>
      (await table(`catalog nodes ${words}`.trimEnd())).map((row) => row.split('|')[0])
    await say([
      ['catalog datacenters', 'dc1'],
      ['catalog services', 'consul\nfiled\nweb'],
      ['catalog services -tags', /^consul *\nfiled *\nweb +a,b\n$/],
      ['catalog services -node=host1', 'consul\nfiled\nweb'],
      ['catalog services -node=host2', 'No services match the given query - try expanding your search.'],
      ['catalog nodes -node-meta=rack=r9', 'No nodes match the given query - try expanding your search.'],
    ])
    assert.deepEqual(await nodes(''), ['Node', 'host1', 'host2'])
    assert.deepEqual(await nodes('-node-meta=rack=r1'), ['Node', 'host2'])
    assert.deepEqual(await nodes('-service=web'), ['Node', 'host1'])
    assert.deepEqual(await nodes('-filter=Node!=host1'), ['Node', 'host2'])
    assert.match(
      (await table('catalog nodes -detailed'))[2]!,
      /\|lan=[\d.]+, .*\|consul-network-segment=, consul-version=1\.14\.11, rack=r1$/,
    )
    await say([
      [`services deregister ${file}`, 'Deregistered service: filed'],
      ['services deregister -id=web', 'Deregistered service: web'],
    ])
  })

  it('maint, of the node and of a service', async () => {
    await say([
      ['services register -name=web', 'Registered service: web'],
      ['maint', ''],
      ['maint -enable -reason=upgrade', 'Node maintenance is now enabled'],
      ['maint', 'Node:\n  Name:   host1\n  Reason: upgrade\n'],
      ['maint -disable', 'Node maintenance is now disabled'],
      ['maint -enable -service=web', 'Service maintenance is now enabled for "web"'],
      [
        'maint',
        /^Service:\n {2}ID: {5}web\n {2}Reason: Maintenance mode is enabled for this service, but no reason was provided/,
      ],
      ['maint -disable -service=web', 'Service maintenance is now disabled for "web"'],
      [
        'maint -enable -service=nope',
        'Error enabling service maintenance: Unexpected response code: 404 (Unknown service ID "nope". Ensure that the service ID is passed, not the service name.)',
        1,
      ],
      ['services deregister -id=web', 'Deregistered service: web'],
    ])
  })

  it('event, to those that a filter names', async () => {
    await say([
      ['event -name=deploy -node=host payload', /^Event ID: [0-9a-f-]{36}\n$/],
      ['event -name=elsewhere -node=host2 payload', /^Event ID: /],
      ['event -name=deploy -service=nope -tag=a', /^Event ID: /],
      [
        'event -name=deploy -node=(',
        'Failed to compile node filter regexp: error parsing regexp: missing closing ): `(`',
        1,
      ],
      ['event', /^Event name must be specified\n/, 1],
    ])
    const names = async () => (await server.json<{ Name: string }[]>('/v1/event/list')).map(({ Name }) => Name)
    await until('the event to be here', async () => (await names()).includes('deploy'))
    assert.deepEqual(await names(), ['deploy'])
  })

  it('watch, once, of each type', async () => {
    await server.put('watched/a', '1')
    const watched = async <T>(words: string): Promise<T> => {
      const { code, output } = await consul(`watch ${words}`)
      assert.equal(code, 0, output)
      return JSON.parse(output) as T
    }
    type Row = Record<string, unknown>
    assert.equal((await watched<Row>('-type=key -key=watched/a')).Value, 'MQ==')
    assert.deepEqual(
      (await watched<Row[]>('-type=keyprefix -prefix=watched/')).map(({ Key }) => Key),
      ['watched/a'],
    )
    assert.deepEqual(await watched('-type=services'), { consul: [] })
    assert.deepEqual(
      (await watched<Row[]>('-type=nodes')).map(({ Node }) => Node),
      ['host1', 'host2'],
    )
    assert.equal((await watched<Row[]>('-type=service -service=consul -passingonly=true')).length, 1)
    assert.equal((await watched<Row[]>('-type=checks -state=passing')).length, 2)
    assert.deepEqual(await watched('-type=checks -service=nope'), [])
    assert.equal((await watched<Row[]>('-type=event -name=deploy'))[0]?.Payload, 'cGF5bG9hZA==')
    await say([
      ['watch -type=bogus', 'Unsupported watch type: bogus', 1],
      ['watch -type=key', 'Must specify a single key to watch', 1],
    ])
  })

  it('watch with a program, which runs at every change', async () => {
    const watch = new Process(['watch', '-type=key', '-key=watched/b', 'cat'], binary, environment)
    try {
      for (const value of ['one', 'two', 'three']) {
        await server.put('watched/b', value)
        await watch.shows(new RegExp(`"Value":"${Buffer.from(value).toString('base64')}"`))
      }
    } finally {
      await watch.signal('SIGKILL')
    }
  })

  it('lock, and as a semaphore; the second waits for the first', async () => {
    await say([
      [['lock', 'locks/a', 'echo locked'], 'locked'],
      [['lock', '-n=2', 'locks/b', 'echo sem'], 'sem'],
      [
        'lock -verbose locks/a true',
        `Setting up lock at path: locks/a/.lock\nAttempting lock acquisition\nStarting handler\nChild terminated, releasing lock\nCleanup succeeded`,
      ],
      [['lock', '-child-exit-code', 'locks/a', 'exit 3'], 'Error running handler: exit status 3', 2],
    ])
    const gate = join(cluster.folder, 'gate')
    const [first, second] = ['first', 'second'].map(
      (name) =>
        new Process(
          ['lock', 'locks/c', `echo ${name}; until [ -e ${gate} ]; do sleep 0.02; done`],
          binary,
          environment,
        ),
    )
    assert.ok(first && second)
    const holder = await until('one to hold it', () => [first, second].find(({ output }) => output !== ''))
    const other = holder === first ? second : first
    await until('the other to wait', async () => (await server.json<unknown[]>('/v1/session/list')).length >= 2)
    assert.equal(other.output, '')
    writeFileSync(gate, '')
    for (const each of [holder, other]) {
      assert.equal((await each.ended).code, 0, each.output)
      assert.match(each.output, /^(first|second)\n$/)
    }
    assert.equal(await server.get('locks/c/.lock'), undefined)
  })

  it('operator raft and autopilot; keyring', async () => {
    const id = await server.nodeId()
    assert.deepEqual(await table('operator raft list-peers'), [
      'Node|ID|Address|State|Voter|RaftProtocol',
      `host1|${id}|${server.address}:8300|leader|true|3`,
    ])
    await say([
      ['operator autopilot set-config -max-trailing-logs=251', 'Configuration updated!'],
      [
        'operator autopilot get-config',
        'CleanupDeadServers = true\nLastContactThreshold = 200ms\nMaxTrailingLogs = 251\nMinQuorum = 0\nServerStabilizationTime = 10s\nRedundancyZoneTag = ""\nDisableUpgradeMigration = false\nUpgradeVersionTag = ""',
      ],
      [
        'operator raft remove-peer -address=1.1.1.1:8300',
        'Error removing peer: Unexpected response code: 500 (address "1.1.1.1:8300" was not found in the Raft configuration)',
        1,
      ],
      [
        'keyring -list',
        /error: Unexpected response code: 500 \(5 errors occurred:\n.*\n\t\* host1.dc1: Keyring is empty/,
        1,
      ],
    ])
  })

  it('rtt, and catalog nodes by distance', async () => {
    await until('coordinates of both', async () => (await server.json<unknown[]>('/v1/coordinate/nodes')).length === 2)
    const nodes = async (near: string) => (await table(`catalog nodes -near=${near}`)).map((row) => row.split('|')[0])
    assert.deepEqual(await nodes('host2'), ['Node', 'host2', 'host1'])
    assert.deepEqual(await nodes('_agent'), ['Node', 'host1', 'host2'])
    await say([
      ['rtt host1 host2', /^Estimated host1 <-> host2 rtt: \d+\.\d{3} ms \(using LAN coordinates\)\n$/],
      ['rtt host2', /^Estimated host2 <-> host1 rtt: /],
      ['rtt nope', 'Could not find a coordinate for node "nope"', 1],
    ])
  })

  it('monitor and reload', async () => {
    await say([
      [
        'monitor -log-level=bogus',
        'Error starting monitor: Unexpected response code: 400 (Unknown log level: bogus)',
        1,
      ],
    ])
    const monitor = new Process(['monitor'], binary, environment)
    try {
      await until('the log to say what is done', async () => {
        await server.http('PUT', '/v1/agent/reload')
        return /\[INFO\] .*[Rr]eload/.test(monitor.output)
      })
      await say([['reload', 'Configuration reload triggered']])
    } finally {
      await monitor.signal('SIGKILL')
    }
  })

  it('snapshot save, inspect and restore', async () => {
    const [file, garbage] = ['state.snap', 'value'].map((name) => join(cluster.folder, name))
    writeFileSync(garbage!, 'no snapshot')
    await say([
      ['kv put kept 1', 'Success! Data written to: kept'],
      [`snapshot save ${file}`, /^Saved and verified snapshot to index \d+\n$/],
      [`snapshot inspect ${file}`, /^ID +\S+\nSize +\d+\nIndex +\d+\nTerm +\d+\nVersion +1\n/],
      ['kv put kept 2', 'Success! Data written to: kept'],
      [`snapshot restore ${file}`, 'Restored snapshot'],
      ['kv get kept', '1'],
      [
        `snapshot restore ${garbage}`,
        /^Error restoring snapshot: Unexpected response code: 500 \(failed to decompress/,
        1,
      ],
    ])
  })

  it('join, leave and force-leave', async () => {
    await say([
      [`join ${client.address}`, 'Successfully joined cluster by contacting 1 nodes.'],
      [
        `join ${server.address}:1`,
        /^Error joining address '.*:1': Unexpected response code: 500 \(1 error occurred:\n[\s\S]*\nFailed to join any nodes\.\n$/,
        1,
      ],
      [
        'force-leave nope',
        "Error force leaving: Unexpected response code: 500 (agent: No node found with name 'nope')",
        1,
      ],
      [`leave -http-addr=${client.address}:8500`, 'Graceful leave complete'],
    ])
    await until('the other to have left', async () => (await server.members(3)).length === 1)
    assert.match((await table('members'))[2]!, /^host2\|[\d.:]+\|left\|client\|/)
    await say([['force-leave -prune host2', '']])
    assert.equal((await table('members')).length, 2)
  })
})
