/** Commands as processes of a shell: what they read from standard input and write to standard output, and whom they trust. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { constants, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, Process, program, until } from '../processes/cluster.ts'
import { lineWith, matchOutput } from './output.ts'
import { requireProgram } from './require-program.ts'

describe('commands in a shell', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const shell = async (line: string) => {
    const environment = { CONSUL_HTTP_ADDR: `${host.address}:8500`, registry: program }
    const process = new Process(['-c', line], 'sh', environment, cluster.folder)
    const { code } = await process.ended
    return { code, output: process.output }
  }
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
  })
  after(() => cluster.end())

  it('definitions come from standard input, and an archive of debug goes to standard output', async () => {
    const piped = (words: string) => shell(`echo '{"service": {"name": "piped"}}' | $registry ${words} -`)
    assert.deepEqual(await piped('services register'), { code: 0, output: 'Registered service: piped\n' })
    assert.deepEqual(await piped('services deregister'), { code: 0, output: 'Deregistered service: piped\n' })
    const checked = await shell(`echo 'datacentre = "a"' | $registry validate -`)
    assert.deepEqual([checked.code, /datacentre/.test(checked.output)], [1, true], checked.output)
    const { code, output } = await shell('$registry debug -capture=agent -output=- | tar -tz')
    assert.deepEqual([code, /^consul-debug-\d+\/agent\.json$/m.test(output)], [0, true], output)
  })

  it('a snapshot goes through a pipe, and no file is called "-"', async () => {
    await host.put('kept', '1')
    const saved = await shell(
      '$registry snapshot save - >piped.snap && $registry snapshot inspect - <piped.snap && cat piped.snap | $registry snapshot inspect /dev/stdin >/dev/null',
    )
    assert.equal(saved.code, 0, saved.output)
    assert.match(
      saved.output,
      /^Saved and verified snapshot to index \d+\n.*[\d.]+ kB.*\d+\.\d s.*\nID +\S+\nSize +\d+\n/,
    )
    await host.put('kept', '2')
    assert.deepEqual(await shell('cat piped.snap | $registry snapshot restore -'), {
      code: 0,
      output: 'Restored snapshot\n',
    })
    assert.equal(await host.get('kept'), '1')
    assert.equal(existsSync(join(cluster.folder, '-')), false)
    writeFileSync(
      join(cluster.folder, 'shell.snap'),
      readFileSync(join(cluster.folder, 'piped.snap'), 'latin1'),
      'utf16le',
    )
    const marked = await shell(
      '{ printf "\\377\\376"; cat shell.snap; } >marked.snap; $registry snapshot restore marked.snap',
    )
    assertMentions(marked.output, 'marked.snap', 'UTF-16')
    matchOutput(marked, 1)
  })

  it('a snapshot goes through a named pipe and a link to standard output, and replaces neither', async () => {
    const { code, output } = await shell(`set -e; mkfifo fifo; ln -s /dev/fd/1 stdout
      $registry snapshot save fifo & $registry snapshot inspect - <fifo; wait $!
      $registry snapshot save stdout >linked.snap; gzip -t linked.snap; test -p fifo; test -L stdout`)
    assert.equal(code, 0, output)
  })

  it('output that a full disk does not take is an error', async () => {
    for (const command of ['kv export', 'kv get kept', 'snapshot save -']) {
      const { code, output } = await shell(`$registry ${command} >/dev/full`)
      assert.equal(code, 1, `${command}: ${output}`)
      assertMentions(output, 'ENOSPC')
    }
  })

  it('kv put without DATA does not read standard input, and warns', async () => {
    const { code, output } = await shell('printf "one\\ntwo\\n" | while read -r key; do $registry kv put "$key"; done')
    assert.equal(code, 0)
    assert.equal(output.match(/^Warning: .*DATA/gm)?.length, 2)
    assert.deepEqual([await host.get('one'), await host.get('two')], ['', ''])
    assert.equal((await shell('$registry kv put three </dev/null')).output, 'Success! Data written to: three\n')
  })

  it('a pipe stays as it is for the programs that read it as well', async () => {
    const { output } = await shell(`: | $registry lock beside 'grep flags /proc/$PPID/fdinfo/0'`)
    const [, flags = ''] = /^flags:\s+(\d+)$/m.exec(output) ?? []
    assert.equal(Number.parseInt(flags, 8) & constants.O_NONBLOCK, 0, output)
  })

  it('at a terminal without a width there is no question', async function () {
    requireProgram(this, 'script')
    const { code, output } = await shell(
      `timeout 30 script -qec '$registry maint -disable -service=' /dev/null </dev/null`,
    )
    assert.equal(code, 0, output)
    assert.match(output, /^Warning: .*-service.*\r\nNode maintenance is now disabled\r\n$/)
  })

  it('an agent starts although a word is not UTF-8, with a warning', async () => {
    const { code, output } = await shell('$registry agent -node-meta="by:J$(printf "\\366")rg" -data-dir=/dev/null/no')
    assert.equal(code, 1)
    matchSnapshot(lineWith(output, /^Warning: /, '"-node-meta=by:J\ufffdrg"', 'UTF-8'))
    assertMentions(output, '/dev/null/no')
  })

  it('a word that is not UTF-8 is refused, for another one would arrive', async () => {
    for (const words of ['latin "$(printf \'\\351\')"', '"caf$(printf \'\\351\')" x']) {
      const { code, output } = await shell(`$registry kv put ${words}`)
      assert.equal(code, 1)
      assertMentions(output, /^Error: .*"(caf)?\ufffd"/, 'UTF-8')
    }
    assert.equal((await shell('$registry kv put replacement \ufffd')).code, 0)
    assert.equal(await host.get('replacement'), '\ufffd')
    assert.equal(await host.get('latin'), undefined)
  })

  it('https is spoken with the CAs of the machine', async () => {
    const certificates = join(import.meta.dirname, '../certificates')
    const [cert, key] = ['server.pem', 'server-key.pem'].map((name) => readFileSync(join(certificates, name)))
    const server = createServer({ cert, key }, (_, response) => response.end('["dc1"]'))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const address = `https://localhost:${(server.address() as AddressInfo).port}`
    const trusting = (authority: string) =>
      shell(
        `env -u NODE_EXTRA_CA_CERTS -u NODE_OPTIONS SSL_CERT_DIR=. SSL_CERT_FILE=${authority} $registry catalog datacenters -http-addr=${address}`,
      )
    try {
      assert.deepEqual(await trusting(join(certificates, 'authority.pem')), { code: 0, output: 'dc1\n' })
      const { code, output } = await trusting('/dev/null')
      assert.equal(code, 1)
      assertMentions(output, 'x509: certificate signed by unknown authority', '-ca-file', 'CONSUL_CACERT')
    } finally {
      server.close()
    }
  })
})
