/** `members`: lists the members of a gossip pool. */
import type { MemberShape } from '../../api/shapes.ts'
import { BadPattern, compilePattern, type Pattern } from '../../formats/pattern.ts'
import { type Command, columns, type Invocation } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { withoutFormerNames } from '../known-servers.ts'
import { showMemberHealth } from './shared/member-health.ts'
import { rollcallAgents } from './shared/rollcall-agents.ts'

const statusNames = ['none', 'alive', 'leaving', 'left', 'failed']

export const members: Command = {
  usage: 'members [options]',
  takesNoArguments: true,
  help: `    $ registry members
    $ registry members -status='failed|left'
    $ registry members -wan`,
  errorPrefix: 'Error retrieving members',
  flags: [
    {
      name: 'health',
      takes: 'nothing',
      help: 'Last contact, entries of the log that are missing, and round trip to the others. The slowest comes first.',
    },
    { name: 'detailed', takes: 'nothing', help: 'Everything a member says of itself.' },
    {
      name: 'status',
      takes: 'value',
      value: 'pattern',
      help: 'Only members whose status matches this regular expression.',
    },
    { name: 'filter', takes: 'value', value: 'expression', help: 'Only members that match it: Tags.role == node.' },
    { name: 'wan', takes: 'nothing', help: 'The pool of servers of all datacenters.' },
    { name: 'segment', takes: 'value', help: 'There are no segments: any but the default is an error.' },
    formatFlag,
  ],
  async run(call: Invocation) {
    const { client, calledAs, flagValues, out, err } = call
    let pattern: Pattern
    try {
      pattern = compilePattern(flagValues.get('status') ?? '.*')
    } catch (error) {
      if (!(error instanceof BadPattern)) throw error
      err(`Failed to compile status regexp: ${error.message}`)
      return 1
    }
    const pool = flagValues.get('wan') === 'true' ? 'wan' : 'lan'
    const asksForHealth = flagValues.get('health') === 'true'
    if (asksForHealth && pool === 'wan') {
      err('-health is about the hosts of one datacenter: expected it without -wan')
      return 1
    }
    const answer = await client.agent.members(pool, flagValues.get('segment') || '_all', flagValues.get('filter'))
    const listed = asksForHealth ? withoutFormerNames(answer.value) : answer.value
    const shown = listed.filter(({ Status }) => pattern.matches(statusNames[Status] ?? 'none'))
    shown.sort((a, b) => rank(a) - rank(b) || (a.Name < b.Name ? -1 : 1))
    if (asksForHealth && shown.length > 0) await showMemberHealth(call, shown)
    else if (!printedAsJson(call, shown) && shown.length > 0) {
      const isDetailed = flagValues.get('detailed') === 'true'
      const hasBuilds = calledAs === 'registry' && !isDetailed && pool === 'lan'
      const agents = hasBuilds ? await rollcallAgents(client) : []
      const builds = new Map([...agents].map(([name, { Build }]) => [name, Build]))
      const rows = isDetailed ? detailed(shown) : plain(shown, builds)
      for (const line of columns(rows)) out(line)
    }
    return shown.length === 0 ? 2 : 0
  },
}

/** Servers first, as in Consul. */
const rank = (member: MemberShape) => (member.Tags.role === 'consul' ? 0 : 1)

/** @param builds the versions of Rollcall, by node name; empty: no column for them */
function plain(members: MemberShape[], builds: ReadonlyMap<string, string>): string[][] {
  const rows = members.map(({ Name, Addr, Port, Status, Tags, ProtocolCur }) => [
    Name,
    address(Addr, Port),
    statusNames[Status] ?? 'none',
    Tags.role === 'consul' ? 'server' : 'client',
    (Tags.build ?? '').replace(/:.*$/, ''),
    String(ProtocolCur),
    Tags.dc ?? '',
    segment(Tags),
    ...(builds.size > 0 ? [builds.get(Name) ?? ''] : []),
  ])
  const titles = ['Node', 'Address', 'Status', 'Type', 'Build', 'Protocol', 'DC', 'Segment']
  return [builds.size > 0 ? [...titles, 'Rollcall'] : titles, ...rows]
}

function detailed(members: MemberShape[]): string[][] {
  return [
    ['Node', 'Address', 'Status', 'Tags'],
    ...members.map(({ Name, Addr, Port, Status, Tags }) => [
      Name,
      address(Addr, Port),
      statusNames[Status] ?? 'none',
      Object.entries({ ...Tags, segment: segment(Tags) })
        .map(([key, value]) => `${key}=${value}`)
        .sort()
        .join(','),
    ]),
  ]
}

/** Consul's values without segments. */
const segment = (tags: MemberShape['Tags']) => (tags.role === 'consul' ? '<all>' : '<default>')

const address = (host: string, port: number) => (host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`)
