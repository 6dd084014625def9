/** `/v1/rollcall/projects`: multi-host Compose projects. `/v1/rollcall/container-report`: a host reports their containers to its agent. */

import type { ProjectShape } from '../../../api/project-shapes.ts'
import { encode } from '../../../formats/encode-json.ts'
import { privateNetworkService } from '../../../model.ts'
import { expectRecord } from '../../../store/command-validation.ts'
import { hasProjects, parseReport } from '../../../store/container-reports.ts'
import { bodyLimitMax, readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { parseJson } from '../../json/decode-json.ts'
import { forEachSliced, jsonPieces, piecesResponse } from '../../json/list-response.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { leftOutHeader } from '../../store-reads.ts'

export const projectEndpoints: Endpoints = {
  'GET /v1/rollcall/projects': {
    summary: 'Lists the multi-host Compose projects with their services and containers.',
    permission: 'rows',
    isRedacted: true,
    datacenter: 'checked',
    answer: list,
  },
  'PUT /v1/rollcall/container-report': {
    summary:
      "Used by `registrator network`. Replaces the report of this host's project containers, which expires " +
      'after 20 seconds. Requires `write` on all services or on the agent.',
    permission: 'rows',
    datacenter: 'agent',
    bodyLimit: () => ({ option: 'kv_max_value_size', bytes: bodyLimitMax }),
    answer: report,
  },
  'GET /v1/rollcall/container-report': {
    summary: 'Returns the last report, for use after a restart. Requires the same permission.',
    permission: 'rows',
    datacenter: 'agent',
    answer: (call) => json(call, call.api.containerReport.get()),
  },
}

async function list(call: EndpointCall): Promise<HttpResponse<ProjectShape[]>> {
  const { view } = call.api
  const leftOut = view.containerReports().leftOut ?? view.locations(privateNetworkService).leftOut
  return piecesResponse(call, projectPieces(await readProjectShapes(call)), leftOutHeader(leftOut ? { leftOut } : {}))
}

/** Encodes each deployment separately, because the history of one project can have many megabytes. */
function* projectPieces(projects: readonly ProjectShape[]): Generator<string> {
  for (const [at, { Deployments = [], ...rest }] of projects.entries()) {
    yield `${at === 0 ? '[' : ','}${encode(rest).slice(0, -1)},"Deployments":`
    yield* jsonPieces('[', Deployments, encode, ']}')
  }
  yield projects.length === 0 ? '[]' : ']'
}

/** The projects that the request's token may read. */
export async function readProjectShapes(call: EndpointCall): Promise<ProjectShape[]> {
  // An agent without projects does not load the diagnosis.
  if (!hasProjects(call.api.view)) return []
  const { projectShapeSteps } = await import('../../../diagnosis/cluster-status.ts')
  let found: ProjectShape[] = []
  await forEachSliced(call, projectShapeSteps(call.api, call.services.clock.wall()), (step) => {
    found = step ?? []
  })
  return found
}

async function report(call: EndpointCall): Promise<HttpResponse> {
  const body = parseJson(await readBody(call))
  call.api.containerReport.set(parseReport(expectRecord(body, 'report')))
  return empty()
}
