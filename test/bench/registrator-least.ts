/**
 * A minimal registrator as a baseline for measurements: sends only the requests of gliderlabs/registrator for a container's start
 * (inspect, register) and end (deregister). Its arguments are the sockets of Docker and of a Consul.
 */
import { request } from 'node:http'
import { createInterface } from 'node:readline'

const [docker = '', consul = ''] = process.argv.slice(2)

function send(socketPath: string, method: string, path: string, body?: object): Promise<string> {
  return new Promise((resolve, reject) => {
    const sent = request({ socketPath, method, path }, async (response) => {
      let text = ''
      for await (const part of response.setEncoding('utf8')) text += part
      resolve(text)
    })
    sent.on('error', reject).end(body && JSON.stringify(body))
  })
}

interface Inspected {
  Name: string
  Config: { Env: string[] }
  NetworkSettings: { Ports: Record<string, { HostPort: string }[]> }
}

const ids = new Map<string, string>()
request({ socketPath: docker, path: '/events' }, (response) => {
  createInterface(response).on('line', async (line) => {
    const { Type, Action, Actor } = JSON.parse(line) as { Type: string; Action: string; Actor: { ID: string } }
    if (Type !== 'container') return
    if (Action === 'start') {
      const { Name, Config, NetworkSettings } = JSON.parse(
        await send(docker, 'GET', `/containers/${Actor.ID}/json`),
      ) as Inspected
      const port = Number(NetworkSettings.Ports['80/tcp']?.[0]?.HostPort)
      const service = Config.Env.find((each) => each.startsWith('SERVICE_NAME='))?.slice('SERVICE_NAME='.length)
      ids.set(Actor.ID, `host:${Name.slice(1)}:80`)
      await send(consul, 'PUT', '/v1/agent/service/register', { ID: ids.get(Actor.ID), Name: service, Port: port })
    }
    if (Action === 'die') await send(consul, 'PUT', `/v1/agent/service/deregister/${ids.get(Actor.ID)}`)
  })
}).end()
