/** `/v1/rollcall/resources`: the CPU, memory and disk use of hosts and containers. */
import { parseSample } from '../../../agent/resources/parse-sample.ts'
import { resourceGaps } from '../../../agent/resources/resources.ts'
import type { HostResources } from '../../../api/resources.ts'
import { NotFound } from '../../../errors.ts'
import { bodyLimitMax, readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { parseJson } from '../../json/decode-json.ts'
import { empty, type HttpResponse, json } from '../../response.ts'

export const resourceEndpoints: Endpoints = {
  'GET /v1/rollcall/resources/:node': {
    summary: 'Returns the CPU, memory and disk use of a host and its containers, with the last hour.',
    permission: 'rows',
    datacenter: 'checked',
    takesId: true,
    answer: read,
  },
  'PUT /v1/rollcall/resource-sample': {
    summary:
      "Used by the starter. Adds a sample of this host's resource use. Requires `write` on all services or on the agent.",
    permission: 'rows',
    datacenter: 'agent',
    bodyLimit: () => ({ option: 'kv_max_value_size', bytes: bodyLimitMax }),
    answer: report,
  },
}

async function read(call: EndpointCall): Promise<HttpResponse<HostResources>> {
  const answer = await call.api.resources.of(call.name)
  if (typeof answer !== 'string') return json(call, answer)
  throw new NotFound(`the resource use of ${JSON.stringify(call.name)} is unknown, because ${resourceGaps[answer]}`)
}

async function report(call: EndpointCall): Promise<HttpResponse> {
  call.api.resources.report(parseSample(parseJson(await readBody(call))))
  return empty()
}
