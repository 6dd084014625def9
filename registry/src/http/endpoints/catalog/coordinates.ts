/** `/v1/coordinate/`: network coordinates of the nodes in the catalog, and of the servers of all datacenters. */
import type { DatacenterCoordinatesShape, NodeCoordinateShape } from '../../../api/shapes.ts'
import { BadRequest, Refused } from '../../../errors.ts'
import { isCoordinate } from '../../../gossip/coordinate.ts'
import type { Coordinate, NodeCoordinate } from '../../../model.ts'
import { readBody } from '../../body.ts'
import { forwardRequest, isForwarded } from '../../datacenter-forwarding.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { listResponse } from '../../json/list-response.ts'
import { permissionsOnName } from '../../permissions.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { expectLocalDatacenter, readStore } from '../../store-reads.ts'

export const coordinateEndpoints: Endpoints = {
  'GET /v1/coordinate/datacenters': {
    summary: 'Lists the network coordinates of the servers in all datacenters.',
    permission: 'open',
    datacenter: 'ignored',
    failsWithIndex: true,
    answer: datacenters,
  },
  'GET /v1/coordinate/nodes': {
    summary: 'Lists the network coordinates of all nodes.',
    permission: 'rows',
    failsWithIndex: true,
    answer: nodes,
  },
  'GET /v1/coordinate/node/:node': {
    summary: "Returns a node's network coordinate.",
    permission: permissionsOnName('node', 'read'),
    failsWithIndex: true,
    takesId: true,
    answer: node,
  },
  'PUT /v1/coordinate/update': {
    summary: 'Sets the network coordinate of a node that has no agent.',
    permission: 'rows',
    answer: update,
  },
}

/** A coordinate in Consul's spelling. */
export function consulCoordinate({ vector, error, adjustment, height }: Coordinate) {
  return { Vec: [...vector], Error: error, Adjustment: adjustment, Height: height }
}

export function consulNodeCoordinate({ node: name, segment, coordinate }: NodeCoordinate) {
  return { Node: name, Segment: segment, Coord: consulCoordinate(coordinate) }
}

async function datacenters(call: EndpointCall): Promise<HttpResponse<DatacenterCoordinatesShape[]>> {
  const all = await call.api.coordinates.datacenters()
  return json(
    call,
    all.map(({ datacenter, coordinates }) => ({
      Datacenter: datacenter,
      AreaID: 'wan',
      Coordinates: coordinates.map(consulNodeCoordinate),
    })),
  )
}

async function nodes(call: EndpointCall): Promise<HttpResponse<NodeCoordinateShape[]>> {
  const { value, headers } = await readStore(call, {
    topics: [{ kind: 'coordinates' }],
    read: (view) => view.coordinates(),
  })
  return listResponse(call, { rows: inSegment(call, value), toJson: consulNodeCoordinate }, headers)
}

async function node(call: EndpointCall): Promise<HttpResponse<NodeCoordinateShape[]>> {
  const { name } = call
  const { value, headers } = await readStore(call, {
    topics: [{ kind: 'coordinates', node: name }],
    read: (view) => view.nodeCoordinates(name),
  })
  const found = inSegment(call, value)
  if (found.length === 0) return empty(404, headers)
  // As in Consul, with the name as the client spelled it.
  return json(
    call,
    found.map((each) => consulNodeCoordinate({ ...each, node: name })),
    headers,
  )
}

/** Filters by `?segment=`; an empty value selects the default segment. */
function inSegment({ query }: EndpointCall, rows: readonly NodeCoordinate[]): readonly NodeCoordinate[] {
  const wanted = query.get('segment')
  return wanted === null ? rows : rows.filter(({ segment }) => segment === wanted)
}

async function update(call: EndpointCall): Promise<HttpResponse> {
  const body = await readBody(call)
  const fields = new JsonFields(parseJson(body), 'CoordinateUpdateRequest')
  const datacenter = call.query.get('dc') || fields.text('Datacenter')
  // Consul 1.8 panics on this and closes the connection.
  if (!fields.has('Coord')) throw new BadRequest('Request decode failed: expected a coordinate in Coord')
  const given = fields.object('Coord', 'Coordinate.Coord')
  const coordinate: Coordinate = {
    vector: given.floats('Vec'),
    error: given.float('Error'),
    adjustment: given.float('Adjustment'),
    height: given.float('Height'),
  }
  const reported: NodeCoordinate = { node: fields.text('Node'), segment: fields.text('Segment'), coordinate }
  if (isForwarded(call, datacenter)) {
    return forwardRequest(call, { datacenter, body })
  }
  expectLocalDatacenter(call, datacenter)
  if (!isCoordinate(coordinate)) throw new Refused('incompatible coordinate')
  await call.api.coordinates.update(reported)
  return empty()
}
