/** `docker exec` through the proxy, while a backup or a round of the mirror has frozen the container. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { buffer } from 'node:stream/consumers'
import { finished } from 'node:stream/promises'
import type { Engine } from 'rollcall-core/engine/engine'
import { assertMentions } from '../../test/mentions.ts'
import { ExecDouble, notFound, outputOf, refusal } from './exec-double.ts'
import { type ProxyBench, project, useBench } from './proxy-bench.ts'

interface Outcome {
  status: number
  output: Buffer
  exitCode: number | null
}

function startRequest(id: string, options: object): string {
  const body = JSON.stringify(options)
  const headers = `Host: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: ${body.length}`
  return `POST /v1.41/exec/${id}/start HTTP/1.1\r\n${headers}\r\n\r\n${body}`
}

describe('exec in a frozen container', () => {
  let bench: ProxyBench
  let execs: ExecDouble
  useBench((each) => {
    bench = each
  })
  beforeEach(async () => {
    bench.usesSockets = true
    await bench.up('web', { host: 'host2' })
    execs = new ExecDouble(bench.engines[1])
  })

  function freezeFor(duration: number): void {
    const end = bench.clock.now() + duration
    execs.isFrozen = () => bench.clock.now() < end
  }

  async function create(client: Engine, body: object): Promise<string> {
    return (await client.call<{ Id: string }>('POST', `/v1.41/containers/${project}-web-1/exec`, body)).Id
  }

  /** Sends the input without waiting for the response, which is the hardest case for the proxy. */
  function attached(Cmd: string[], { Tty = false, input = '' } = {}): Promise<Outcome> {
    return bench.command(async (client) => {
      const id = await create(client, { Cmd, Tty })
      const socket = await client.connect()
      socket.end(startRequest(id, { Tty }) + input)
      const response = await buffer(socket)
      if (Tty) await client.call('POST', `/v1.41/exec/${id}/resize?h=24&w=80`)
      const { ExitCode } = await client.call<{ ExitCode: number | null }>('GET', `/v1.41/exec/${id}/json`)
      const output = response.subarray(response.indexOf('\r\n\r\n') + 4)
      return { status: Number(`${response}`.split(' ')[1]), output, exitCode: ExitCode }
    })
  }

  function withoutUpgrade(Cmd: string[], body: object): Promise<Buffer> {
    return bench.command(async (client) => {
      const path = `/v1.41/exec/${await create(client, { Cmd })}/start`
      return buffer(await client.stream({ method: 'POST', path, body }))
    })
  }

  for (const Tty of [false, true])
    it(`runs the command once, with all its input and its exit status, ${Tty ? 'with' : 'without'} a terminal`, async () => {
      const input = 'a line of a dump\n'.repeat(100_000)
      freezeFor(3000)
      const { status, output, exitCode } = await attached(['cat'], { Tty, input })
      assert.deepEqual({ status, exitCode }, { status: 101, exitCode: 3 })
      assert.ok(output.equals(outputOf({ Tty }, input)))
      assert.deepEqual(execs.runs, ['cat'])
      assert.deepEqual(execs.resized, Tty ? [1] : [])
      assert.deepEqual(
        bench.log.filter((line) => line.startsWith('Waiting')),
        [],
      )
    })

  it('does not reset the connection of a client whose input comes after the end of the command', async () => {
    await bench.command(async (client) => {
      const id = await create(client, { Cmd: ['echo', 'hello'] })
      const socket = await client.connect()
      socket.write(startRequest(id, {}))
      await once(socket.resume(), 'end')
      await finished(socket.end(Buffer.alloc(20_000_000)))
    })
  })

  it('runs a detached command once', async () => {
    freezeFor(3000)
    await withoutUpgrade(['cat'], { Detach: true })
    assert.deepEqual(execs.runs, ['cat'])
  })

  it('serves a client that does not upgrade its connection', async () => {
    freezeFor(3000)
    assert.deepEqual(await withoutUpgrade(['echo', 'hello'], {}), outputOf({}, 'hello'))
  })

  it('does not repeat a command that prints the words of the refusal', async () => {
    assert.deepEqual(await attached(['echo', refusal]), { status: 101, output: outputOf({}, refusal), exitCode: 3 })
    assert.equal(execs.runs.length, 1)
  })

  it('reports any other failure of the start', async () => {
    freezeFor(500)
    assert.deepEqual(await attached(['missing']), { status: 101, output: outputOf({}, notFound), exitCode: 126 })
    await assert.rejects(withoutUpgrade(['missing'], { Detach: true }), { status: 500, message: /file not found/ })
  })

  it('fails at once if the user has paused the container', async () => {
    const start = bench.clock.now()
    execs.isPaused = true
    await assert.rejects(attached(['cat']), { status: 409 })
    assert.equal(bench.clock.now(), start)
  })

  it('stops waiting when the user pauses the container', async () => {
    execs.isFrozen = () => {
      execs.isPaused = true
      return true
    }
    assert.equal((await attached(['cat'])).status, 409)
    assert.deepEqual(execs.runs, [])
  })

  it('explains a long wait, and gives up after the longest possible pause', async () => {
    freezeFor(Infinity)
    assert.deepEqual(await attached(['cat']), { status: 101, output: outputOf({}, refusal), exitCode: 126 })
    assertMentions(bench.log, 'host2', 'paused')
    assert.ok(bench.clock.now() > 600_000)
  })
})
