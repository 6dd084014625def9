/** `members`: lists the members of a gossip pool. */
import type { MemberShape } from '../../api/shapes.ts'
import { BadPattern, compilePattern, type Pattern } from '../../formats/pattern.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { columns, defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { withoutFormerNames } from '../known-servers.ts'
import { showMemberHealth } from './shared/member-health.ts'
import { rollcallAgents } from './shared/rollcall-agents.ts'

const statusNames = ['none', 'alive', 'leaving', 'left', 'failed']

export const members = defineCommand({
  usage: 'members [options]',
  takesNoArguments: true,
  help: `    $ registry members
    $ registry members -status='failed|left'
    $ registry members -wan`,
  errorPrefix: 'Error retrieving members',
  flags: [
    booleanFlag(
      'health',
      "Show each member's last contact with the leader, how many log entries it is behind, and its round-trip time to other members. The slowest member is listed first.",
    ),
    booleanFlag('detailed', 'Show all tags of each member.'),
    stringFlag('status', 'pattern', 'List only members whose status matches this regular expression.', {
      default: '.*',
    }),
    stringFlag(
      'filter',
      'expression',
      'List only members that match this filter expression, such as: Tags.role == node.',
    ),
    booleanFlag('wan', 'List the WAN pool, which contains the servers of all datacenters.'),
    stringFlag(
      'segment',
      'value',
      'Network segments are not supported. Any segment other than the default is an error.',
    ),
    formatFlag,
  ],
  async run(call) {
    const { client, calledAs, flags, out, err } = call
    let pattern: Pattern
    try {
      pattern = compilePattern(flags.status)
    } catch (error) {
      if (!(error instanceof BadPattern)) throw error
      err(`Failed to compile status regexp: ${error.message}`)
      return 1
    }
    const pool = flags.wan ? 'wan' : 'lan'
    if (flags.health && pool === 'wan') {
      err('-health covers only one datacenter and cannot be combined with -wan')
      return 1
    }
    const answer = await client.agent.members(pool, flags.segment || '_all', flags.filter)
    const listed = flags.health ? withoutFormerNames(answer.value) : answer.value
    const shown = listed.filter(({ Status }) => pattern.matches(statusNames[Status] ?? 'none'))
    shown.sort((a, b) => rank(a) - rank(b) || (a.Name < b.Name ? -1 : 1))
    if (flags.health && shown.length > 0) await showMemberHealth(call, shown)
    else if (!printedAsJson(call, shown) && shown.length > 0) {
      const hasBuilds = calledAs === 'registry' && !flags.detailed && pool === 'lan'
      const agents = hasBuilds ? await rollcallAgents(client) : []
      const builds = new Map([...agents].map(([name, { Build }]) => [name, Build]))
      const rows = flags.detailed ? detailed(shown) : plain(shown, builds)
      for (const line of columns(rows)) out(line)
    }
    return shown.length === 0 ? 2 : 0
  },
})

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
