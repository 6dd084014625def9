/** A reading as text, and its last hour as a small chart. Charts begin at zero, and minutes without a sample stay empty. */
import { historyMinutes, type Reading, type UsageHistory, type UsageKind } from '../../../api/resources.ts'
import { memoryText, sizeText } from '../../../lib/size-text.ts'
import { type Html, html } from '../../html.ts'

export const percentText = (share: number): string => `${Number((share * 100).toFixed(share < 0.1 ? 1 : 0))}%`

const formats = { CPU: percentText, Memory: memoryText, Disk: sizeText }
/** The least top of a chart, so that the noise of an idle container stays flat. */
const topMin = { CPU: 0.1, Memory: 2 ** 24, Disk: 1e6 }
const height = 40

export const usageText = (kind: UsageKind, value: Reading): string => (value === null ? '–' : formats[kind](value))

/** @param capacity the top of the chart. Without it, the chart fits the highest reading */
export function usageChart(kind: UsageKind, history: UsageHistory, capacity: Reading = null): Html | undefined {
  const readings = history[kind]
  const peak = Math.max(...readings.map((each) => each ?? -1))
  if (peak < 0) return undefined
  const top = Math.max(peak, capacity || Math.max(topMin[kind], peak * 1.25))
  const levels = readings.map((each) => (each === null ? null : Math.round(height * (1 - each / top))))
  let [line, area, run] = ['', '', '']
  for (const [minute, level] of levels.entries()) {
    if (level === null) continue
    const next = levels[minute + 1] ?? null
    if (run === '') area += `M${minute} ${height}L`
    run ||= `${minute} ${level}`
    if (next !== level) run += `H${minute + 1}${next === null ? '' : `V${next}`}`
    if (next === null) [line, area, run] = [`${line}M${run}`, `${area}${run}V${height}Z`, '']
  }
  const label = `${kind} in the last hour: at most ${usageText(kind, kind === 'CPU' ? peak / (capacity || 1) : peak)}`
  return html`<svg class="chart" role="img" viewBox="0 0 ${historyMinutes} ${height}" preserveAspectRatio="none" aria-label="${label}"><title>${label}</title><path d="${area}"/><path class="line" d="${line}"/></svg>`
}
