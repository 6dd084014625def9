import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { parseSubnet } from '../subnet.ts'
import { DockerNetwork } from './docker-network.ts'

describe('the Docker network, on engines that the tests do not have', () => {
  let server: Server
  afterEach(() => server.close())

  /** @param refusal the engine's answer to options that it does not take @returns the options of the network that was made */
  async function made(info: object, refusal: (options: string) => string | undefined = () => undefined) {
    let network: { Options: Record<string, string> } | undefined
    server = createServer(async (request, response) => {
      const answer = (status: number, body: unknown) => response.writeHead(status).end(JSON.stringify(body))
      if (request.url?.includes('/info')) return answer(200, info)
      if (request.method === 'GET') return answer(network === undefined ? 404 : 200, network ?? {})
      const wanted = (await json(request)) as typeof network
      const message = refusal(JSON.stringify(wanted?.Options))
      if (message !== undefined) return answer(500, { message })
      network = wanted
      return answer(201, { Id: 'made' })
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const docker = new DockerNetwork(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`)
    await docker.ensure(parseSubnet('10.210.1.0/24') ?? assert.fail(), 1420)
    return { options: Object.values(network?.Options ?? {}), needsMasquerade: await docker.needsMasquerade() }
  }

  it('is made on Docker 27, which refuses the gateway mode', async () => {
    const refusal = (options: string) =>
      options.includes('nat-unprotected') ? 'unknown gateway mode nat-unprotected' : undefined
    assert.deepEqual(await made({}, refusal), { options: ['rollcall0', '1420'], needsMasquerade: false })
  })

  it('is not made otherwise after another refusal', async () => {
    const refusal = (options: string) => (options.includes('nat-unprotected') ? 'Pool overlaps' : undefined)
    await assert.rejects(made({}, refusal), /Pool overlaps/)
  })

  it('leaves address translation to our rules where Docker uses nftables', async () => {
    assert.deepEqual(await made({ FirewallBackend: { Driver: 'nftables' } }), {
      options: ['rollcall0', '1420', 'false', 'nat-unprotected'],
      needsMasquerade: true,
    })
  })
})

describe('the containers that may have remembered an address of the network', () => {
  it("are all running containers except Rollcall's programs", async () => {
    const images = ['rollcall/registry', 'rollcall/network:0.5.0', 'rollcall/registrator', 'rollcall/distributed_app']
    const server = createServer((_, response) => response.end(JSON.stringify(images.map((Image) => ({ Image })))))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    try {
      const docker = new DockerNetwork(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`)
      assert.equal(await docker.hasOtherContainers(), false)
      images.push('rollcall/registry-client')
      assert.equal(await docker.hasOtherContainers(), true)
    } finally {
      server.close()
    }
  })
})
