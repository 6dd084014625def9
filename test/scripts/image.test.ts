/**
 * Programs of the images that can be tested without an engine: the health check, the starter, the server of files for joining hosts, and the
 * agent's process 1.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { root } from '../docker/hosts.ts'
import { assertMentions, mentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { needNamespaces } from './namespaces.ts'

describe('compose/image/healthcheck', () => {
  let server: Server
  let url = ''
  before(async () => {
    // /500 answers with that status, /never does not answer, /half begins to.
    server = createServer(({ url = '' }, response) => {
      const status = Number(url.slice(1))
      if (status) response.writeHead(status).end('text')
      else if (url === '/half') response.writeHead(200).write('te')
    })
    server.listen(0, '127.0.0.1')
    await once(server, 'listening')
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  })
  after(() => {
    server.closeAllConnections()
    server.close()
  })
  const check = async (...urls: string[]) => {
    const child = spawn(join(root, 'compose/image/healthcheck'), urls, { stdio: ['ignore', 'pipe', 'inherit'] })
    const [[code], output] = await Promise.all([once(child, 'exit'), text(child.stdout)])
    return { code, output }
  }

  it('is content with each status below 500', async () => {
    const healthy = { code: 0, output: '' }
    assert.deepEqual(await check(`${url}/200`), healthy)
    assert.deepEqual(await check(`${url}/200`, `${url}/404`, `${url}/301`), healthy)
  })

  it('as healthcheck.mjs takes a URL with a user, like the released one', async () => {
    const codeOf = async (address: string) =>
      (
        await once(spawn(process.execPath, [join(root, 'compose/image/migrations/healthcheck.mjs'), address]), 'exit')
      )[0]
    const withUser = url.replace('//', '//user:secret@')
    assert.deepEqual([await codeOf(`${withUser}/200`), await codeOf(`${withUser}/503`)], [0, 1])
  })

  it('names the URL that is not well, and the reason', async () => {
    const cases = [
      [`${url}/200`, `${url}/503`],
      ['http://127.0.0.1:1/'],
      [`${url}/200`, `${url}/never`],
      [`${url}/half`],
    ]
    const answers = await Promise.all(cases.map((urls) => check(...urls)))
    for (const [at, { code, output }] of answers.entries()) {
      assert.equal(code, 1, output)
      assertMentions(output, cases[at]?.at(-1) as string)
      matchSnapshot(output.replace(url, 'http://SERVER'))
    }
  })
})

describe('the starter', () => {
  let folder = ''
  let engine: Server
  let starter: ChildProcess | undefined
  let output = ''
  const asked: string[] = []
  const socket = () => join(folder, 'docker.sock')
  const container = (Id: string, error: string, policy: string) => ({
    Id,
    Name: `/${Id}`,
    State: { Error: error },
    HostConfig: { RestartPolicy: { Name: policy } },
  })
  const unbound = 'listen tcp4 10.0.77.16:8302: bind: cannot assign requested address'
  const containers = [
    container('given-up', unbound, 'unless-stopped'),
    container('stopped', '', 'unless-stopped'),
    container('no-policy', unbound, 'no'),
  ]
  /** Answers of the mock to attempts to start a container. */
  let starts: [status: number, text: string][] = []

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-starter-'))
    output = ''
    asked.length = 0
    engine = createServer(({ method, url = '' }, response) => {
      const [, , id = '', verb] = url.split(/[/?]/)
      if (method === 'POST') asked.push(`${id} ${verb}`)
      const [status, text] =
        method === 'POST'
          ? (starts.shift() ?? [500, '{"message":"not expected"}'])
          : [200, JSON.stringify(id === 'json' ? containers : containers.find(({ Id }) => Id === id))]
      if (starts.length === 0 && method === 'POST') containers.shift()
      response.writeHead(status).end(text)
    })
    engine.listen(socket())
    await once(engine, 'listening')
  })
  afterEach(() => {
    starter?.kill('SIGKILL')
    engine.closeAllConnections()
    engine.close()
    rmSync(folder, { recursive: true, force: true })
  })

  const start = (...sockets: string[]) => {
    const child = spawn(process.execPath, [join(root, 'registrator/src/starter/main.ts'), ...sockets], {
      env: { ...process.env, STARTER_INTERVAL: '0.01' },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    starter = child
    return child
  }
  const untilLines = async (child: ChildProcess, count: number) => {
    for await (const part of child.stdout as NonNullable<ChildProcess['stdout']>) {
      output += part
      if (output.split('\n').length > count) return
    }
    assert.fail(`it ended before ${count} lines:\n${output}`)
  }

  it('starts what Docker gave up, as soon as that works, and nothing else', async () => {
    const refused = (endpoint: string) =>
      `{"message":"no connectivity on endpoint it (${endpoint.repeat(64)}): ${unbound}"}`
    starts = [
      [500, refused('a')],
      [500, refused('b')],
      [204, ''],
    ]
    // One line for both refusals, which have the same reason, and one for the start.
    await untilLines(start('/dev/null', socket()), 2)
    assert.deepEqual(asked, ['given-up start', 'given-up start', 'given-up start'])
    const lines = output.trim().split('\n')
    assert.deepEqual(
      lines.map((line) => mentions(line, 'given-up', unbound)),
      [true, true],
      output,
    )
    matchSnapshot(lines)
  })

  it('ends when the engine has another socket, so that it gets that one', async () => {
    // The socket's file stays, but nothing listens there.
    renameSync(socket(), `${socket()}.former`)
    await once(engine.close(), 'close')
    const child = start(`${socket()}.former`)
    const [code] = await once(child, 'exit')
    assert.equal(code, 1)
  })
})

describe('compose/image/join-files.mjs', () => {
  let folder = ''
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-files-'))
    writeFileSync(join(folder, 'SHA256SUMS'), 'aa  listed\n')
    for (const name of ['join', 'listed', 'other']) writeFileSync(join(folder, name), `text of ${name}`)
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))
  const start = async (minutes: string, ...agent: string[]) => {
    const program = join(root, 'compose/image/join-files.mjs')
    const child = spawn(process.execPath, [program, folder, '0', minutes, ...agent], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const [said] = await once(child.stdout, 'data')
    const port = /\d{4,}/.exec(`${said}`)?.[0] ?? assert.fail(`${said}`)
    return {
      child,
      said: `${said}`.replace(port, 'PORT'),
      ended: once(child, 'exit'),
      url: `http://127.0.0.1:${port}/`,
    }
  }

  it('hands out what the list names, and nothing else', async () => {
    const { child, said, url } = await start('60')
    try {
      matchSnapshot(said)
      const answer = (path: string, method = 'GET') => fetch(url + path, { method })
      assert.equal(await (await answer('join')).text(), 'text of join')
      assert.equal(await (await answer('listed')).text(), 'text of listed')
      const head = await answer('listed', 'HEAD')
      assert.deepEqual([head.status, head.headers.get('content-length')], [200, '14'])
      for (const path of ['other', '', 'SHA256SUMS', '%2e%2e/etc/passwd', 'listed/../other', 'listed?a'])
        assert.equal((await answer(path)).status, 404, path)
      assert.equal((await answer('listed', 'PUT')).status, 405)
    } finally {
      child.kill('SIGKILL')
    }
  })

  it('passes TLS to the agent, and serves files on the same port, also while the agent is down', async () => {
    const agent = createTcpServer((socket) => socket.pipe(socket)).listen(0, '127.0.0.1')
    await once(agent, 'listening')
    const { child, url } = await start('60', `127.0.0.1:${(agent.address() as AddressInfo).port}`)
    const exchange = (sent: string) => text(connect(Number(new URL(url).port), '127.0.0.1').end(sent))
    try {
      const handshake = `\x16\x03\x01${'hello'.repeat(100_000)}`
      assert.equal(await exchange(handshake), `PROXY UNKNOWN\r\n${handshake}`)
      assert.equal(await (await fetch(`${url}listed`)).text(), 'text of listed')
      assert.equal(await (await fetch(`${url}address`)).text(), '127.0.0.1')
      await new Promise((resolve) => agent.close(resolve))
      // More connections than the server allows at once.
      for (let count = 0; count < 140; count++)
        assert.equal(await exchange(count % 2 ? '\x16' : '').catch(() => ''), '')
      assert.match(await exchange('HEAD /join HTTP/1.0\r\n\r\n'), /^HTTP\/1.1 200/)
    } finally {
      child.kill('SIGKILL')
      agent.close()
    }
  })

  it('ends when its time is over', async () => {
    const { ended } = await start('0.001')
    assert.deepEqual(await ended, [0, null])
  })
})

describe('the first process of an agent in a container', () => {
  const unshare = needNamespaces(['--pid', '--fork', '--mount-proc', '--kill-child'], 'true')

  it('takes leave of orphans, passes signals on, and ends as the agent does', () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-first-'))
    try {
      // In place of the agent: leaves a process behind, waits until nothing is left of it, and has signals sent to process 1.
      const node = `#!${process.execPath}
        const { existsSync } = require('node:fs')
        const orphan = require('node:child_process').execFileSync('sh', ['-c', 'sleep 0.05 >&- & echo $!']).toString().trim()
        process.on('SIGUSR1', () => { console.log('got USR1'); process.kill(1, 'SIGTERM') })
        process.on('SIGTERM', () => { console.log('got TERM'); process.exit(3) })
        const waiting = setInterval(() => {
          if (existsSync('/proc/' + orphan)) return
          clearInterval(waiting)
          process.kill(1, 'SIGUSR1')
          setInterval(() => {}, 1000)
        }, 10)`
      writeFileSync(join(folder, 'node'), node)
      chmodSync(join(folder, 'node'), 0o755)
      const words = [...unshare, join(root, 'compose/image/registry'), 'agent']
      const { status, stdout, stderr } = spawnSync('unshare', words, {
        encoding: 'utf8',
        timeout: 10_000,
        killSignal: 'SIGKILL',
        env: { ...process.env, PATH: `${folder}:${process.env.PATH}` },
      })
      assert.deepEqual({ status, stdout }, { status: 3, stdout: 'got USR1\ngot TERM\n' }, stderr)
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  })
})
