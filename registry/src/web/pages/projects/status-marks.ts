/** The marks and tones of projects, their services and their containers. */
import type { ProjectStatus } from '../../../api/project-shapes.ts'
import type { Tone } from '../../../diagnosis/health.ts'
import { type Html, html } from '../../html.ts'
import { markSigns } from '../../parts/marks.ts'

type Status = ProjectStatus | ''

const tones: Readonly<Partial<Record<Status, Tone>>> = { passing: 'good', warning: 'warn', critical: 'bad' }

/** The class that colours a mark, a row or a box. */
export const statusClass = (status: Status): string => tones[status] ?? (status === '' ? 'idle' : 'unknown')

/** @param word the state that is written beside the sign */
export function statusSign(status: Status, word = ''): string {
  const tone = tones[status]
  if (tone !== undefined) return markSigns[tone]
  return status === 'unknown' ? '?' : word === 'finished' ? markSigns.good : '–'
}

export const statusMark = (status: Status, word = ''): Html =>
  html`<span class="mark ${statusClass(status)}" aria-hidden="true">${statusSign(status, word)}</span>`
