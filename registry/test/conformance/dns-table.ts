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
    differing: 0,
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
      if (dnsDifferences.some((each) => each.id === `${profile}/${id}`)) row.differing++
    }
  }
  const lines = rows.map(
    ({ form, types, answers, differing }) => `| ${form} | ${[...types].sort().join(' ')} | ${answers} | ${differing} |`,
  )
  return [
    `Of ${all} recorded responses, ${all - dnsDifferences.length} are the same in Rollcall, and ${dnsDifferences.length} differ intentionally.`,
    'The comparison covers the response code, flags, records, TTLs and size, over both UDP and TCP.',
    '',
    '| Query | Types | Responses | Differing |',
    '|---|---|---|---|',
    ...lines,
  ].join('\n')
}
