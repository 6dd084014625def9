/** Finds faults of pages for people who see them, hear them, or use the keyboard. */
import type { Host } from '../processes/cluster.ts'
import { focusFaults, tabFaults } from './focus-faults.ts'
import { lookFaults } from './look-faults.ts'
import { forcedColorFaults, motionFaults, scriptFaults } from './setting-faults.ts'
import { urlOf, type Visitor } from './visitor.ts'

export interface Visit {
  address: string
  /** Another state of a page that is looked at closely elsewhere. */
  isBrief: boolean
}

/** Two at a time, each in a tab that stays: a new one takes longer than what is done there. */
export async function faultsOn(visitor: Visitor, host: Host, visits: readonly Visit[]): Promise<string[]> {
  const faults: string[] = []
  const waiting = [...visits]
  const tabs = visits.slice(0, 2).map(async () => {
    const page = await visitor.context.newPage()
    for (let visit = waiting.shift(); visit !== undefined; visit = waiting.shift()) {
      const { address, isBrief } = visit
      await page.goto(urlOf(host, address))
      const found = await lookFaults(page, isBrief)
      found.push(...(await focusFaults(page)))
      if (!isBrief) {
        for (const faultsIn of [tabFaults, scriptFaults, motionFaults, forcedColorFaults])
          found.push(...(await faultsIn(page)))
      }
      faults.push(...found.map((fault) => `/ui/${address}: ${fault}`))
    }
  })
  await Promise.all(tabs)
  return faults
}
