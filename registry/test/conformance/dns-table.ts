/** The table of DNS questions in docs/compatibility/dns.md, made from the recordings and the known differences. */
import { types } from '../../src/formats/dns/message.ts'
import { digQuery } from '../api/dig.ts'
import { dnsProfiles, dnsRecorded } from './dns-recordings.ts'
import { dnsDifferences } from './dns-replay.ts'

const domain = /(^|\.)(consul|corp\.example|alt)$/i

/** Forms of names without their domain; the first match counts. */
const forms: readonly [form: string, name: RegExp][] = [
  ['PTR of an address', /(in-addr|ip6)\.arpa$/],
  ['`<query>.query`', /\.query(\.dc\d)?$/i],
  ['`<hex>.addr`', /\.addr(\.dc\d)?$/i],
  ['`_<service>._<tag>`', /^_/],
  ['`<node>.node`', /[^.]\.node(\.dc\d)?$/i],
  ['`<tag>.<service>.service`', /\..+\.service(\.dc\d)?$/i],
  ['`<service>.service`', /[^.]\.service(\.dc\d)?$/i],
  ['the domain itself, and other names in it', /^/],
]
const outside = 'a name outside the domain'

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
    const here = reasons.size === 0 ? 'same' : `same; differs: ${[...reasons].join('; ')}`
    return `| ${form} | ${[...types].sort().join(' ')} | ${answers} | ${here} |`
  })
  return [
    `Of ${all} recorded answers ${all - dnsDifferences.length} are the same here, over UDP and TCP: rcode, flags, records, times to`,
    `live and size. ${dnsDifferences.length} differ on purpose.`,
    '',
    '| question | types | answers | here |',
    '|---|---|---|---|',
    ...lines,
  ].join('\n')
}
