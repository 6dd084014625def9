/** Hosts for the tests of `registry doctor`: broken, examined and cured. */

import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import type { Fault } from './faults.ts'
import type { TrialHost } from './trial-host.ts'

interface Diagnosis {
  Status: string
  Checks: { Name: string; Findings: { Status: string; Found: string; Advice: string; Command: string }[] }[]
}

export async function diagnosis(
  host: TrialHost,
  { shell = 'true', doctor = 'registry doctor' }: Partial<Fault>,
): Promise<Diagnosis> {
  const { output } = await host.run(`${shell}; ${doctor} -format=json`)
  try {
    return JSON.parse(output)
  } catch {
    throw new Error(output)
  }
}

/** Breaks a host, waits for the findings, types the cure, and waits until all is well. @param broken hosts; default: `host` */
export async function expectCured(host: TrialHost, fault: Fault, broken: readonly TrialHost[] = [host]): Promise<void> {
  const { shell = 'true', doctor = 'registry doctor', says, cure, again = 'true' } = fault
  const everywhere = (command: string) => Promise.all(broken.map((each) => each.run(command)))
  await everywhere(fault.broken)
  const findings = await until(`findings like ${says}`, async () => {
    const { Checks } = await diagnosis(host, fault)
    return says.map(([check, ...facts]) => {
      const match = Checks.find(({ Name }) => Name === check)?.Findings.find(
        ({ Status, Found, Advice, Command }) =>
          /error|warning/.test(Status) && mentions([Found, Advice, Command], ...facts),
      )
      if (match === undefined) throw new Error(`${check}: ${facts} is not in ${JSON.stringify(Checks, undefined, 2)}`)
      return match
    })
  })
  const commands = findings.map(({ Command }) => Command).filter((command) => command !== '')
  const typed = cure === 'typed' ? commands.join('; ') : cure
  assert.notEqual(typed, '')
  // Some cures change only the shell in which they are typed.
  if (broken[0] === host) await expectWell(host, `${shell}; { ${typed}; ${again}; } >/dev/null 2>&1; ${doctor}`, doctor)
  else {
    await everywhere(typed)
    await expectWell(host, doctor)
  }
}

/** @param then after the first time, if that is another command */
export async function expectWell(host: TrialHost, command: string, then = command): Promise<void> {
  let next = command
  await until('all is well', async () => {
    const { code, output } = await host.run(next)
    if (!next.includes('export')) next = then
    if (code !== 0 || !/^.*\b12\b.*\n$/.test(output)) throw new Error(output)
    return true
  })
}

/** The tests of a group share their hosts. One that fails leaves them as they are, so the next one gets others. */
export function freshAfterFailure(up: () => Promise<() => Promise<void>>): void {
  let down: (() => Promise<void>) | undefined
  const end = async () => {
    await down?.()
    down = undefined
  }
  beforeEach(async function () {
    if (process.getuid?.() !== 0) return this.skip()
    down ??= await up()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await end()
  })
  after(end)
}
