/** `docker rollcall clone PROJECT NAME`: starts a backup as an isolated project, refreshes its data, or ends its isolation. */

import { print } from 'registrator/print'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { unfinishedRestore } from 'rollcall-core/model/backups/backup-records'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import type { Cluster } from '../../engine/cluster.ts'
import { removalCommand } from '../../model/clones/clone-refusals.ts'
import { planClone } from '../../operations/clones/clone-plan.ts'
import { removeClone } from '../../operations/clones/clone-removal.ts'
import { CloneSource } from '../../operations/clones/clone-source.ts'
import { describeClone, describeReplacement, timeOfData } from '../../operations/clones/clone-text.ts'
import type { SourceMoment } from '../../operations/clones/cloned-data.ts'
import {
  applyClone,
  applyClonedData,
  beginClone,
  beginCloning,
  type DataRequest,
  momentOf,
  planReplacement,
  requireCloneOf,
} from '../../operations/clones/clones.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { hostNamed } from '../commands/hosts.ts'
import { timeOption } from '../commands/time-argument.ts'
import { confirm } from '../confirmation.ts'
import { forwardPorts, parseForward } from './port-forwards.ts'

interface CloneRequest extends DataRequest {
  project: string
  name: string
  services: string[]
  isConfirmed: boolean
}

export async function clone(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const known = ['yes', 'set-aside', 'replace', 'end-isolation']
  const { operands, flags, values, lists } = parseOperands('clone', args, known, ['at', 'host', 'publish'])
  const isConfirmed = flags.has('yes')
  if (flags.has('end-isolation')) {
    if (operands.length !== 1 || flags.size > 1 + Number(isConfirmed) || Object.keys(values).length > 0)
      throw new UsageError('clone --end-isolation takes only the name of a clone')
    await endIsolation(resources, requireProjectName(operands[0] as string), isConfirmed)
    return 0
  }
  const [project, name, ...services] = operands
  if (project === undefined || name === undefined)
    throw new UsageError('clone requires the name of a project, and a name for its clone')
  if (requireProjectName(name) === requireProjectName(project))
    throw new UsageError(`the clone of ${project} needs another name`)
  if (flags.has('replace') && values.host !== undefined && !flags.has('set-aside'))
    throw new UsageError('clone --replace leaves a project on its hosts, so --host has no effect')
  const forwards = (lists.publish ?? []).map(parseForward)
  const host = values.host === undefined ? undefined : hostNamed(resources, values.host)
  const data = { at: timeOption(values.at), usesSetAside: flags.has('set-aside'), host }
  const request = { ...data, project, name, services, isConfirmed }
  const existing = (await resources.records.projects()).get(name)?.clone
  const choosesData = data.at !== undefined || data.usesSetAside || host !== undefined || services.length > 0
  const onlyForwards = forwards.length > 0 && !choosesData && existing?.source === project && existing.at !== undefined
  if (flags.has('replace')) await replace(resources, request)
  else if (!onlyForwards) await create(resources, request)
  if (forwards.length > 0) await forwardPorts(resources, name, forwards)
  return 0
}

/** Compose accepts only these names. */
export function requireProjectName(name: string): string {
  if (/^[a-z0-9][a-z0-9_-]{0,99}$/.test(name)) return name
  throw new UsageError(
    `invalid project name ${JSON.stringify(name)}: use at most 100 lowercase letters, digits, hyphens and underscores, and begin with a letter or a digit`,
  )
}

async function chooseData(resources: Resources, source: CloneSource, request: DataRequest): Promise<SourceMoment> {
  if (request.at === undefined && !request.usesSetAside) await source.backUp()
  return momentOf(resources, source, request)
}

/** Changes nothing that exists, and so does not ask. A clone without complete data is removed again. */
async function create(resources: Resources, request: CloneRequest): Promise<void> {
  const { project, name, services, host } = request
  const deployment = await beginClone(resources, name, { source: project })
  try {
    await using source = await CloneSource.open(resources, deployment, project)
    const moment = await chooseData(resources, source, request)
    const plan = await planClone(resources, deployment, moment, { services, host, isNew: true })
    print(describeClone(name, plan, Date.now()))
    await applyClone(resources, deployment, moment, plan)
    print(`${name} runs on ${plan.host.name} with the data of ${timeText(timeOfData(plan.restore))}.`)
    print(`To delete the clone, run "${removalCommand(name)}".`)
  } finally {
    if (deployment.state.record.clone?.at === undefined)
      await removeClone(resources, deployment).catch((error) =>
        deployment.warn(
          `cannot remove the unfinished clone: ${messageOf(error).replace(/\.$/, '')}. Run "${removalCommand(name)}".`,
        ),
      )
    await deployment.release()
  }
}

async function replace(resources: Resources, request: CloneRequest): Promise<void> {
  const { project, name, services, isConfirmed } = request
  // The start of a deployment would adopt a project of plain Compose.
  requireCloneOf(name, await resources.records.project(name), project)
  const deployment = await beginCloning(resources, name)
  try {
    const { isIsolated } = requireCloneOf(name, deployment.state.record, project)
    await using source = await CloneSource.open(resources, deployment, project)
    const moment = await chooseData(resources, source, request)
    const plan = await planReplacement(resources, deployment, moment, services)
    const isRecreation = 'restore' in plan
    print(isRecreation ? describeClone(name, plan, Date.now()) : describeReplacement(name, plan, Date.now()))
    if (!isIsolated) print(`${name} is not isolated. ${riskText(project)}`)
    await confirm('Continue?', isConfirmed)
    await (isRecreation
      ? applyClone(resources, deployment, moment, plan)
      : applyClonedData(resources, deployment, plan))
    print(`${name} has the data of ${project} from ${timeText(timeOfData(isRecreation ? plan.restore : plan))}.`)
  } finally {
    await deployment.end()
  }
}

const riskText = (source: string): string =>
  `Its services have the data of real customers, which can include real keys of ${source}. They can send mail, charge cards and change other systems.`

async function endIsolation(resources: Resources, name: string, isConfirmed: boolean): Promise<void> {
  const notClone = new Refusal(
    `${name} is not a complete clone. To make a clone, run "docker rollcall clone PROJECT ${name}".`,
  )
  if ((await resources.records.project(name)).clone?.at === undefined) throw notClone
  const deployment = await beginCloning(resources, name)
  try {
    const { clone: record, restore } = deployment.state.record
    if (record?.at === undefined) throw notClone
    if (restore) throw unfinishedRestore(name, restore)
    const host = deployment.reachableHost(record.host, name, 'Try again when the host is back.')
    if (record.isIsolated) {
      print(`The next "up" connects ${name} to the internet, and to the other projects. ${riskText(record.source)}`)
      print('Replace those keys in the settings, and remove such data first.')
      await confirm(`End the isolation of ${name}?`, isConfirmed)
    }
    Object.assign(deployment.state.record.clone ?? {}, { isIsolated: false, isTest: undefined })
    await deployment.save()
    await deployment.recovery.call(host, 'endIsolation', name)
    print(`To deploy ${name} with its data, run "docker rollcall compose -p ${name} up -d" in the project's directory.`)
  } finally {
    await deployment.release()
  }
}
