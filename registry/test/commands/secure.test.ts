/** `secure` against a server double: how it follows a cluster whose hosts are busy. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { typed } from '../processes/typed.ts'
import { lineWith, matchOutput } from './output.ts'

/** Runs `secure` at an agent that answers like this. */
async function secureAt(answer: RequestListener, ...words: string[]) {
  const server = createServer(answer).listen(0, '127.0.0.1')
  await once(server, 'listening')
  try {
    return await typed(['secure', ...words], `127.0.0.1:${(server.address() as AddressInfo).port}`)
  } finally {
    server.close()
    server.closeAllConnections()
  }
}

describe('the command secure', () => {
  it('says that Consul lacks the command', async () => {
    matchOutput(await secureAt((_, response) => response.writeHead(404).end()), 1)
  })

  it('requires no tokens in a cluster that has none, which would lock out this command, too', async () => {
    const methods: unknown[] = []
    const open = JSON.stringify({ Stage: 0, Target: 0, Obstacles: [], ClientsWithoutToken: [] })
    const { code, output } = await secureAt(({ method }, response) => {
      methods.push(method)
      response.end(open)
    }, '-require-tokens')
    assertMentions(output, 'registry secure')
    matchOutput({ code, output }, 1)
    assert.deepEqual(methods, ['GET'])
  })

  it("names the clients without a token that are Rollcall's own, as this command is", async () => {
    const { output } = await secureAt(({ method, headers }, response) => {
      const programs = ['rollcall-registrator', headers['user-agent'], 'curl/8', '']
      const ClientsWithoutToken = programs.map((Program) => ({ Node: 'a', Address: '::1', Requests: 2, Program }))
      if (method === 'PUT') response.writeHead(403).end('ACL bootstrap no longer allowed')
      else response.end(JSON.stringify({ Stage: 4, Target: 4, Obstacles: [], ClientsWithoutToken }))
    })
    const clients = output.split('\n').filter((line) => line.includes('::1'))
    assert.equal(clients.length, 4)
    assertMentions(clients[2], 'curl/8', 2)
    matchSnapshot([...clients, lineWith(output, 'scripts/join.sh --secure')])
  })

  it('goes on when the cluster loses its leader for a moment, whatever it asks for then', async () => {
    const asked = new Set<string>()
    let stage = 0
    const answers: Record<string, () => unknown> = {
      'GET /v1/rollcall/security': () => ({ Stage: stage, Target: stage, Obstacles: [], ClientsWithoutToken: [] }),
      'PUT /v1/rollcall/security': () => {
        stage = 4
        return {}
      },
      'PUT /v1/acl/bootstrap': () => ({ SecretID: 'the-new-secret' }),
    }
    const { code, output } = await secureAt(({ method, url = '' }, response) => {
      const request = `${method} ${url.replace(/\?.*/, '')}`
      const isFirst = !asked.has(request)
      asked.add(request)
      if (isFirst) response.writeHead(500).end('No cluster leader')
      else response.end(JSON.stringify(answers[request]?.()))
    })
    assert.match(output, /\b4\b[^\n]*\b5\b.*the-new-secret.*\n[^\n]*-require-tokens[^\n]*\n$/s)
    assert.equal(code, 0)
    assert.deepEqual([...asked].sort(), Object.keys(answers).sort())
  })
})
