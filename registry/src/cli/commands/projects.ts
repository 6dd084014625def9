/** `projects`: the multi-host Compose projects, or the containers of one project. */

import { deploymentDetails } from '../../api/deployment-text.ts'
import { backlogShapeText } from '../../api/overview.ts'
import { lossDurationText } from '../../api/ownership.ts'
import { backupTestText } from '../../api/plugin/backup-tests.ts'
import type { ProjectContainerShape, ProjectShape } from '../../api/project-shapes.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { thereAre } from '../../diagnosis/missing-names.ts'
import { nearNames } from '../../diagnosis/near-names.ts'
import { wrap } from '../../formats/flags.ts'
import { shortened } from '../../lib/counts.ts'
import type { TextStyle } from '../colour.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { localTime, zone } from './shared/local-time.ts'
import { problemLines } from './shared/problem-lines.ts'
import { markedStatus, projectTable } from './shared/project-table.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'
import { namedColumns } from './shared/service-table.ts'

const width = 78
const deploymentsMax = 5

export const projects = defineCommand({
  usage: 'projects [options] [NAME]',
  help: `Lists the multi-host Compose projects. With NAME, lists the project's problems, its containers with their host, state, restarts and
image, the volumes, dependencies and sites of its services, and its last ${deploymentsMax} deployments.
Exits with status 1 if there is no project with that name. To check for problems in a script, use "registry status".

    $ registry projects
    $ registry projects blog`,
  errorPrefix: 'Error reading the projects',
  reportsHiddenRows: true,
  flags: [datacenterFlag, formatFlag],
  async run(call) {
    const { client, args, out, err, style } = call
    if (args.length > 1) throw new WrongUsage(`Too many arguments: expected one project name, received ${args.length}`)
    const { value: all } = await rollcallOnly(client.operator.projects())
    const [name] = args
    if (name === undefined) {
      if (printedAsJson(call, all)) return 0
      if (all.length === 0)
        call.reportEmpty('No multi-host Compose project was found. To deploy one, run "docker rollcall compose up -d".')
      for (const line of projectTable(all, style.out)) out(line)
      return 0
    }
    const project = all.find(({ Name }) => Name === name.toLowerCase())
    if (project === undefined) {
      const names = all.map(({ Name }) => Name)
      const advice = thereAre(nearNames(name, names)) || ` Known projects: ${shortened(names) || 'none'}.`
      err(`There is no multi-host project named "${name}".${advice}`)
      return 1
    }
    if (!printedAsJson(call, project)) for (const line of projectLines(project, style.out)) out(line)
    return 0
  },
})

function projectLines(
  { Name, Summary, Services, URLs, Problems = [], Deployments = [], Notes, BackupTests = [] }: ProjectShape,
  style: TextStyle,
): string[] {
  const containers = Services.flatMap((service) =>
    service.Containers.map((each) => ({ ...each, service: service.Name })),
  )
  const rows = containers.map(({ service, Name, Host, Status, Text, Restarts, Image }) => [
    service,
    Name,
    Host,
    markedStatus(Status, Text, style),
    String(Restarts),
    Image || '-',
  ])
  const mounts = containers.flatMap(({ Name, Host, Mounts }) => Mounts.map((each) => [Name, Host, ...mountCells(each)]))
  const dependencies = Services.filter(({ DependsOn }) => DependsOn.length > 0).map(({ Name, DependsOn }) => [
    Name,
    DependsOn.join(', '),
  ])
  const mirrors = Services.flatMap(({ Name, Failover }) => {
    const { Standby = '', MirrorAgeSeconds, Backlog } = Failover ?? {}
    const age = MirrorAgeSeconds ? `up to ${lossDurationText(MirrorAgeSeconds * 1000)}` : '-'
    return MirrorAgeSeconds || Backlog
      ? [[Name, Backlog ? `${Standby} (${backlogShapeText(Backlog)})` : Standby, age]]
      : []
  })
  const history = Deployments.slice(0, deploymentsMax).flatMap((each) => {
    const [first = '', ...rest] = deploymentDetails(each)
    const head = [localTime(each.StartedAt), each.Action, each.By, each.Result]
    return [[...head, first], ...rest.map((detail) => [...head.map(() => ''), detail])]
  })
  const table = (titles: string[], body: string[][]) =>
    body.length === 0 ? [] : ['', ...namedColumns([titles, ...body])]
  return [
    style.strong(`${Name}: ${Summary}`),
    ...URLs,
    ...Problems.flatMap((problem) => ['', ...problemLines(problem, style)]),
    ...table(['Service', 'Container', 'Host', 'State', 'Restarts', 'Image'], rows),
    ...table(['Container', 'Host', 'Mount', 'Source'], mounts),
    ...table(['Service', 'Depends on'], dependencies),
    ...table(['Service', 'Mirror on', 'Age'], mirrors),
    ...table([`Started (${zone()})`, 'Action', 'By', 'Result', 'Details'], history),
    ...BackupTests.flatMap((test) => [
      '',
      ...wrap(`Backup test of ${backupTestText(Name, test)}`, width, '').split('\n'),
    ]),
    ...Notes.flatMap((note) => ['', ...wrap(note, width, '').split('\n')]),
  ]
}

function mountCells({ Type, Source, Target, Writable }: ProjectContainerShape['Mounts'][number]): string[] {
  return [
    `${Target}${Writable ? '' : ' (read-only)'}`,
    Type === 'anonymous' ? 'anonymous volume' : Type === 'volume' ? `volume ${Source}` : Source,
  ]
}
