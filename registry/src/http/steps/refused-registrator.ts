/**
 * A registrator whose token is refused cannot send notices, so the agent makes this one. Its texts are the agent's own, since the
 * client has no permission. It ends with the registrator's next requests once none is refused any more, or with the lease of notices.
 */
import type { AgentApi } from '../../agent/agent-api.ts'
import { containerNotices } from '../../api/container-meta.ts'
import type { Notice } from '../../api/notices.ts'
import { BadRequest } from '../../errors.ts'
import type { Millis } from '../../model.ts'
import type { EndpointCall, Step } from '../endpoint.ts'
import type { HttpServices } from '../http-options.ts'
import type { HttpResponse } from '../response.ts'

/** Refusals must go on this long before the notice: short series are usual while a host gets its tokens. */
const seriesMin: Millis = 15_000
/** A registrator begins each comparison with this request, which is refused only to unknown tokens. */
const claimsPath = '/v1/rollcall/names/claims'

export function noteRefusedRegistrator(api: AgentApi, { clock }: HttpServices): Step {
  let series: { since: Millis; firstAt: Millis; lastAt: Millis } | undefined
  const report = (notices: Notice[]) => {
    try {
      api.notices.reportFor('refused-registrator', notices)
    } catch (error) {
      // Too many programs have notices. The response must not depend on that.
      if (!(error instanceof BadRequest)) throw error
    }
  }
  const note = ({ route }: EndpointCall, response: HttpResponse) => {
    const now = clock.now()
    if (series !== undefined && now - series.lastAt > seriesMin) {
      if (series.lastAt - series.firstAt >= seriesMin) report([])
      series = undefined
    }
    // Without a leader this agent may not know a new token yet.
    if (response.status !== 403 || api.leader() === '') return response
    series ??= { since: clock.wall(), firstAt: now, lastAt: now }
    series.lastAt = now
    if (now - series.firstAt < seriesMin) return response
    const reason =
      route.path === claimsPath
        ? 'the cluster does not recognize the token'
        : 'the token does not have permission to register services'
    report([{ kind: containerNotices.token, subject: '', service: '', reason, since: series.since, facts: {} }])
    return response
  }
  return (call, next) => {
    if (!isOfRegistrator(call)) return next(call)
    return Promise.resolve(next(call)).then((response) => note(call, response))
  }
}

/** A registrator gives the container as the reason of each registration. */
function isOfRegistrator({ route: { path }, query }: EndpointCall): boolean {
  return path === claimsPath || (path === '/v1/agent/service/register' && /^container /.test(query.get('reason') ?? ''))
}
