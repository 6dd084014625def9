/** `/v1/rollcall/notices`: a host's programs report to its agent. `/v1/rollcall/default-checks`: a registrator setting. */

import { noticeShape } from '../../../api/notice-shape.ts'
import type { Notice } from '../../../api/notices.ts'
import type { DefaultChecksShape, NoticeShape } from '../../../api/shapes.ts'
import { BadRequest } from '../../../errors.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import { typedTruth } from '../../../formats/typed-values.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { parseJson } from '../../json/decode-json.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { operatorWrite } from '../operator.ts'

export const noticeEndpoints: Endpoints = {
  'PUT /v1/rollcall/notices/:program': {
    summary:
      "Used by registrators. Replaces the caller's list of notices about its host. The list expires " +
      'after five minutes. Requires `write` on all services or on the agent.',
    permission: 'rows',
    datacenter: 'agent',
    answer: report,
  },
  'GET /v1/rollcall/notices/:program': {
    summary: "Returns the caller's list of notices, for use after a restart.",
    permission: 'rows',
    datacenter: 'agent',
    answer: (call) => json(call, call.api.notices.reportedBy(call.name).map(noticeShape)),
  },
  'GET /v1/rollcall/default-checks': {
    summary: "Returns whether containers' TCP ports get a health check by default.",
    permission: 'rows',
    datacenter: 'checked',
    answer: defaultChecks,
  },
  'PUT /v1/rollcall/default-checks': {
    summary: 'Turns default health checks on (`?enable=true`) or off (`?enable=false`).',
    ...operatorWrite,
    datacenter: 'checked',
    answer: setDefaultChecks,
  },
}

async function report(call: EndpointCall): Promise<HttpResponse> {
  if (!/^[\w-]{1,40}$/.test(call.name))
    throw new BadRequest(`expected an application name after notices/, received ${JSON.stringify(call.name)}`)
  call.api.notices.reportFor(call.name, noticesOf(await readBody(call)))
  return empty()
}

function noticesOf(body: Uint8Array): Notice[] {
  const shapes = parseJson(body)
  const expected =
    'expected a JSON list of notices, each with the strings Kind, Subject, Service and Reason, the time Since, and the string map Facts'
  try {
    return (shapes as Partial<NoticeShape>[]).map((shape) => {
      const { Kind: kind = '', Subject: subject = '', Service: service = '', Reason: reason = '' } = shape
      const facts = shape.Facts ?? {}
      const since = parseRfc3339(shape.Since ?? '')
      const isText = [kind, subject, service, reason, ...Object.values(facts)].every((each) => typeof each === 'string')
      if (!isText || kind === '' || since === undefined) throw new TypeError(expected)
      return { kind, subject, service, reason, since, facts }
    })
  } catch (error) {
    throw new BadRequest(`${expected}; received ${JSON.stringify(Buffer.from(body.subarray(0, 80)).toString())}`, {
      cause: error,
    })
  }
}

async function defaultChecks(call: EndpointCall): Promise<HttpResponse<DefaultChecksShape>> {
  const { view } = await call.api.read(call.query.has('stale') ? 'stale' : 'default')
  return json(call, { Enabled: view.hasDefaultChecks })
}

async function setDefaultChecks({ api, query }: EndpointCall): Promise<HttpResponse> {
  const text = query.get('enable') ?? ''
  const isOn = typedTruth(text).value
  if (text === '' || isOn === undefined)
    throw new BadRequest(`expected ?enable= to be true or false, received ${JSON.stringify(text)}`)
  await api.write({ type: 'defaultChecks.set', isOn })
  return empty()
}
