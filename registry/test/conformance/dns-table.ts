/** The table of DNS questions in docs/compatibility/dns.md, made from the recordings and the known differences. */
import { types } from '../../src/formats/dns/message.ts'
import { digQuery } from '../api/dig.ts'
import { dnsProfiles, dnsRecorded } from './dns-recordings.ts'
import { dnsDifferences } from './dns-replay.ts'

const domain = /(^|\.)(consul|corp\.example|alt)$/i

/** Forms of names without their domain; the first match counts. */
const forms: readonly [form: string, name: RegExp][] = [
  ['Reverse lookups', /(in-addr|ip6)\.arpa$/],
  ['`<query>.query`', /\.query(\.dc\d)?$/i],
  ['`<hex>.addr`', /\.addr(\.dc\d)?$/i],
  ['`_<service>._<tag>`', /^_/],
  ['`<node>.node`', /[^.]\.node(\.dc\d)?$/i],
  ['`<tag>.<service>.service`', /\..+\.service(\.dc\d)?$/i],
  ['`<service>.service`', /[^.]\.service(\.dc\d)?$/i],
  ['The domain itself, and other names in the domain', /^/],
]
const outside = 'Names outside the domain'

export function dnsTable(): string {
  const rows = [...forms.map(([form]) => form), outside].map((form) => ({
    form,
    types: new Set<string>(),
    answers: 0,
    reasons: new Set<string>(),
  }))
  let all = 0
  for (const profile of dnsProfiles) {
    for (const { id, dig } of dnsRecorded(profile).questions) {
      const [question] = digQuery(dig).query.questions
      const name = question!.name.join('.')
      const isOurs = domain.test(name) || name.endsWith('.arpa')
      const form = isOurs ? forms.find(([, pattern]) => pattern.test(name.replace(domain, '')))![0] : outside
      const row = rows.find((each) => each.form === form)!
      const type = Object.entries(types).find(([, code]) => code === question!.type)?.[0] ?? 'MX'
      row.types.add(type)
      row.answers++
      all++
      const difference = dnsDifferences.find((each) => each.id === `${profile}/${id}`)
      if (difference !== undefined) row.reasons.add(difference.reason)
    }
  }
  const lines = rows.map(({ form, types, answers, reasons }) => {
    const here = reasons.size === 0 ? 'Same.' : `Same, except: ${[...reasons].join('; ')}.`
    return `| ${form} | ${[...types].sort().join(' ')} | ${answers} | ${here} |`
  })
  return [
    `Of ${all} recorded responses, ${all - dnsDifferences.length} are the same in Rollcall, and ${dnsDifferences.length} differ intentionally.`,
    'The comparison covers the response code, flags, records, TTLs and size, over both UDP and TCP.',
    '',
    '| Query | Types | Responses | Rollcall |',
    '|---|---|---|---|',
    ...lines,
  ].join('\n')
}
