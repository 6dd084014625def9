/** The cells of the project grid: what one host has of one service, which is containers, a standby or a backup. */
import { markOf } from '../../../api/container-meta.ts'
import { entryService } from '../../../api/entry-point.ts'
import { type Answer, type HostLossShape, type LossEffect, worstFirst } from '../../../api/overview.ts'
import type { ProjectServiceShape } from '../../../api/project-shapes.ts'
import type { HostState } from '../../../diagnosis/cluster-state.ts'
import { healthLabel } from '../../../diagnosis/labels.ts'
import { hostAddress, projectAddress } from '../../../diagnosis/links.ts'
import { floatingAddressOf, hasWorkingProxy, holdsAddress, instanceOn, isPassingOn } from '../../../diagnosis/sites.ts'
import { type Html, html } from '../../html.ts'
import { mark } from '../../parts/marks.ts'
import { type ContainerRow, containerAddress } from '../projects/container-rows.ts'
import type { ProjectView } from '../projects/project-view.ts'
import { statusClass, statusMark } from '../projects/status-marks.ts'

export interface Column {
  host: HostState
  loss: HostLossShape | undefined
}

const sign = (text: string, tone = 'idle'): Html => html`<span class="mark ${tone}" aria-hidden="true">${text}</span>`
const signs = { standby: sign('○'), backup: sign('↓'), single: sign('▲', 'warn') }
const singleText = 'single point of failure'
const empty = html`<td></td>`

/** Shown where the cells have no room for words. */
export const legend: Html = html`<p class="grid-legend" aria-hidden="true">${[
  [mark('good'), ' running'],
  [signs.single, ` ${singleText}`],
  [signs.standby, ' standby'],
  [signs.backup, ' backup'],
  [mark('warn'), ' not ready'],
  [mark('bad'), ' failed'],
  [statusMark('unknown'), ' unknown'],
].map((each) => html`<span>${each}</span> `)}</p>`

function cell(address: string, style: string, symbol: Html, text: string, isSingle = false): Html {
  return html`<td><a class="cell ${style}" href="${address}" title="${text}">${symbol} <span class="word">${text}</span> ${isSingle && html`<small>${signs.single} <span class="word">${singleText}</span></small>`}</a></td>`
}

function stateCell(address: string, { Status, Text }: Answer, effect: LossEffect | undefined): Html {
  const isSingle = Status === 'passing' && effect?.Outcome === 'stops'
  return cell(address, isSingle ? 'warn' : statusClass(Status), statusMark(Status, Text), Text, isSingle)
}

export function proxyCell({ host, loss }: Column, hasLeader: boolean): Html {
  if (!instanceOn(host, entryService)) return empty
  const isKnown = hasLeader && !host.isSilent
  const state: Answer =
    isKnown && !hasWorkingProxy(host)
      ? { Status: 'critical', Text: 'not responding' }
      : isKnown && isPassingOn(host, entryService)
        ? { Status: 'passing', Text: holdsAddress(host) ? `holds ${floatingAddressOf(host)}` : 'running' }
        : { Status: 'unknown', Text: 'unknown' }
  const effect = loss?.Effects.find(({ Kind }) => Kind === 'proxy')
  return stateCell(hostAddress(host.node.name), state, effect)
}

export function serviceCell({ host, loss }: Column, project: ProjectView, service: ProjectServiceShape): Html {
  const { name } = host.node
  const { Failover, Backup, QualifiedName } = service
  const rows = project.containers.filter((each) => each.service === service && each.shape.Host === name)
  const lasting = rows.filter(({ shape }) => !shape.OneOff)
  const states = (lasting.length > 0 ? lasting : rows).map((row) => ({ row, ...containerState(row, host) }))
  const effect = loss?.Effects.find(({ Kind, Subject }) => Kind === 'service' && Subject === QualifiedName)
  const [worst] = worstFirst(states)
  if (worst !== undefined) {
    const alike = states.filter(({ Text }) => Text === worst.Text).length
    const amount = states.length === 1 ? '' : alike < states.length ? `${alike} of ${states.length} ` : `${alike} `
    return stateCell(containerAddress(worst.row), { ...worst, Text: amount + worst.Text }, effect)
  }
  const address = projectAddress(project.shape.Name)
  // Only a new owner affects a service without having its container.
  if (effect !== undefined && !host.isSilent)
    return Failover?.Reason
      ? cell(address, 'bad', mark('bad'), 'cannot start')
      : cell(address, 'warn', mark('warn'), 'taking over')
  if (Failover?.Standby === name)
    return Failover.Armed && Failover.Reason === '' && !host.isSilent
      ? cell(address, 'standby', signs.standby, 'standby')
      : cell(address, 'unready', mark('warn'), 'standby, not ready')
  const hasBackup = Backup?.Targets.some(({ Name, At }) => Name === name && At !== '')
  return hasBackup ? cell(address, 'backup', signs.backup, 'backup') : empty
}

/** A container that Docker calls healthy can fail a check of the catalog. */
function containerState({ shape: { ID, Status, Text } }: ContainerRow, { instances }: HostState): Answer {
  const failing = instances.find(
    ({ service, health }) => health.tone !== 'good' && markOf(service, 'container')?.slice(0, 12) === ID,
  )?.health
  if (Status !== 'passing' || failing === undefined) return { Status, Text }
  return { Status: failing.tone === 'bad' ? 'critical' : 'warning', Text: healthLabel(failing.word) }
}
