/** `/v1/rollcall/network`: the table of the private network's tunnel hosts and devices (`api/network-peers.ts`). */
import type {
  DeviceRequest,
  DeviceShape,
  NetworkPeersShape,
  TunnelHostRequest,
  TunnelHostShape,
} from '../../../api/network-peers.ts'
import { BadRequest, Refused } from '../../../errors.ts'
import { rowNamed } from '../../../store/network/network-peers.ts'
import { validateDevice, validateTunnelHost } from '../../../store/network/peer-commands.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { permissionsOnName } from '../../permissions.ts'
import { type HttpResponse, json } from '../../response.ts'
import { readStore } from '../../store-reads.ts'
import { operatorWrite } from '../operator.ts'

const nodeWrite = { permission: permissionsOnName('node', 'write'), datacenter: 'checked' } as const

export const networkPeerEndpoints: Endpoints = {
  'GET /v1/rollcall/network/peers': {
    summary: 'Lists the tunnel hosts and devices of the private network. Supports blocking queries and `?stale`.',
    permission: 'rows',
    answer: list,
  },
  'PUT /v1/rollcall/network/host/:node': {
    summary:
      "Used by `registrator network`. Sets a tunnel host's `PublicKey`, `Port`, `Endpoint` and `Subnet`. Without `Subnet`, " +
      'the host keeps its subnet, or gets the first free subnet outside the ranges in `Avoid`.',
    ...nodeWrite,
    answer: setHost,
  },
  'DELETE /v1/rollcall/network/host/:node': {
    summary: 'Removes a tunnel host and the devices of the host. Returns `false` if there was nothing to remove.',
    ...nodeWrite,
    answer: (call) => remove(call, 'network.host.delete'),
  },
  'PUT /v1/rollcall/network/device/:name': {
    summary: 'Adds a device with a `PublicKey` and a `Host`, and assigns an address to the device.',
    ...operatorWrite,
    answer: addDevice,
  },
  'DELETE /v1/rollcall/network/device/:name': {
    summary: 'Removes a device. Returns `false` if the device does not exist.',
    ...operatorWrite,
    answer: (call) => remove(call, 'network.device.delete'),
  },
}

async function list(call: EndpointCall): Promise<HttpResponse<NetworkPeersShape>> {
  const { value, headers } = await readStore(call, {
    topics: [{ kind: 'networkPeers' }],
    read: (view) => view.networkPeers(),
  })
  return json(call, { Hosts: value.Hosts, Devices: value.Devices }, headers)
}

/** @throws BadRequest */
export function tunnelHostRequest(name: string, fields: JsonFields<keyof TunnelHostRequest>): TunnelHostRequest {
  const Subnet = fields.text('Subnet')
  const host: TunnelHostRequest = {
    PublicKey: fields.text('PublicKey'),
    Port: fields.integer('Port'),
    Endpoint: fields.text('Endpoint'),
    Avoid: fields.texts('Avoid'),
    ...(Subnet !== '' && { Subnet }),
  }
  validateTunnelHost(name, host)
  return host
}

async function setHost(call: EndpointCall): Promise<HttpResponse<TunnelHostShape>> {
  const { api, name } = call
  const host = tunnelHostRequest(name, new JsonFields(parseJson(await readBody(call)), ''))
  await api.write({ type: 'network.host.set', name, host })
  return json(call, writtenRow((await api.read('default')).view.networkPeers().value.Hosts, name))
}

async function addDevice(call: EndpointCall): Promise<HttpResponse<DeviceShape>> {
  const { api, name } = call
  const fields = new JsonFields<keyof DeviceRequest>(parseJson(await readBody(call)), '')
  const device: DeviceRequest = { PublicKey: fields.text('PublicKey'), Host: fields.text('Host') }
  validateDevice(name, device)
  await api.write({ type: 'network.device.add', name, device })
  return json(call, writtenRow((await api.read('default')).view.networkPeers().value.Devices, name))
}

async function remove(
  call: EndpointCall,
  type: 'network.host.delete' | 'network.device.delete',
): Promise<HttpResponse<boolean>> {
  const { api, name } = call
  if (name === '') throw new BadRequest('expected the name of a host or device at the end of the path')
  return json(call, (await api.write({ type, name })).value)
}

function writtenRow<Row extends { Name: string }>(rows: readonly Row[], name: string): Row {
  const row = rowNamed(rows, name)
  if (row === undefined) throw new Refused(`${name} was added, but another request has removed ${name} again`)
  return row
}
