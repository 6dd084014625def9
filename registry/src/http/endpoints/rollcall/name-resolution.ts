/** `/v1/rollcall/resolution`: what `registry wait` needs to know from DNS, whose port it may be unable to reach. */
import type { NameResolutionShape } from '../../../api/name-resolution.ts'
import { BadRequest, Refused } from '../../../errors.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { type HttpResponse, json } from '../../response.ts'

export const nameResolutionEndpoints: Endpoints = {
  'GET /v1/rollcall/resolution': {
    summary:
      "Returns the `Reason` why this agent's DNS does not resolve a service (`?service=`), or an empty reason. `?name=` selects one of the service's DNS names.",
    permission: ({ query }) => ({ resource: 'service', access: 'read', name: query.get('service') ?? '' }),
    datacenter: 'ignored',
    answer: resolution,
  },
}

async function resolution(call: EndpointCall): Promise<HttpResponse<NameResolutionShape>> {
  const { query, api, services } = call
  const service = query.get('service') ?? ''
  if (service === '') throw new BadRequest('Missing service name: expected ?service=NAME')
  if (services.resolveService === undefined) throw new Refused('this API has no DNS')
  const [name, datacenter] = [query.get('name') || undefined, query.get('dc') || undefined]
  const instances = api.view.instances(service).value
  return json(call, await services.resolveService({ service, name, datacenter, instances }))
}
