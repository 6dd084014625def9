/** Finds visual and accessibility faults of a page, for sighted users and for screen readers. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Page } from 'playwright-core'
import { byEffort } from '../../../test/effort.ts'

const axe = readFileSync(fileURLToPath(import.meta.resolve('axe-core/axe.min.js')), 'utf8')
const allRules = {
  type: 'tag',
  values: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
}
/** The rules that depend on colours and widths. */
const visualRules = {
  type: 'rule',
  values: ['color-contrast', 'link-in-text-block', 'target-size', 'scrollable-region-focusable'],
}

const [wide, narrow] = [
  { width: 1280, height: 800 },
  { width: 360, height: 740 },
]

const looks = [
  { colorScheme: 'light', screen: wide, rules: allRules },
  { colorScheme: 'dark', screen: narrow, rules: visualRules },
  { colorScheme: 'dark', screen: wide, rules: visualRules },
  { colorScheme: 'light', screen: narrow, rules: allRules },
] as const

interface Violation {
  id: string
  nodes: { html: string; failureSummary?: string }[]
}

/** @param isBrief not every width in every colour */
export async function lookFaults(page: Page, isBrief: boolean): Promise<string[]> {
  const faults: string[] = []
  // Control characters of terminals, from a program's output.
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are looked for
  if (/[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]/.test(await page.content())) faults.push('has control characters')
  await page.evaluate(axe)
  for (const { colorScheme, screen, rules } of looks.slice(0, isBrief ? 2 : byEffort(2, looks.length))) {
    await page.setViewportSize(screen)
    await page.emulateMedia({ colorScheme })
    const options = JSON.stringify({ runOnly: rules, resultTypes: ['violations'] })
    const { violations } = (await page.evaluate(`axe.run(document, ${options})`)) as { violations: Violation[] }
    const found = violations.flatMap(({ id, nodes }) =>
      nodes.map(
        ({ html, failureSummary = '' }) => `${id}: ${html.slice(0, 160)} (${failureSummary.replace(/\s+/g, ' ')})`,
      ),
    )
    const excess = await page.locator(':root').evaluate((root) => root.scrollWidth - root.clientWidth)
    if (excess > 0) found.push(`scrolls to the side by ${excess}`)
    faults.push(...found.map((fault) => `${colorScheme}, ${screen.width} wide: ${fault}`))
  }
  return faults
}
