/** Makes all checks of `doctor` at once, and puts their findings into lines and JSON. */
import { listed } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import type { DoctorCheck, DoctorContext, Finding } from './finding.ts'

/** Timeout of each single check. */
const checkTimeout: Millis = 6_000

interface CheckReport {
  name: string
  findings: Finding[]
}

export function diagnose(
  checks: readonly DoctorCheck[],
  context: DoctorContext,
  timeout = checkTimeout,
): Promise<CheckReport[]> {
  return Promise.all(checks.map(async (check) => ({ name: check.name, findings: await findingsOf(check) })))

  async function findingsOf(check: DoctorCheck): Promise<Finding[]> {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<Finding[]>((resolve) => {
      const finding = notMade(`timed out after ${timeout / 1000} s`)
      timer = setTimeout(() => resolve([finding]), timeout)
    })
    const found = check.run(context).catch((error: Error) => [notMade(error.message)])
    const findings = await Promise.race([found, late])
    clearTimeout(timer)
    return findings
  }
}

/** A check that could not be made is a warning: its obstacle may be the very fault. */
const notMade = (reason: string): Finding => ({ status: 'warning', text: `this check could not run: ${reason}` })

const ranks: Readonly<Record<Finding['status'], number>> = { ok: 0, skipped: 0, warning: 1, error: 2 }

/** 0: nothing is wrong, 1: warnings, 2: errors. */
export function exitCodeOf(reports: readonly CheckReport[]): number {
  return Math.max(0, ...reports.flatMap(({ findings }) => findings.map(({ status }) => ranks[status])))
}

/** The worst status of the check's findings; `skipped` if nothing could be inspected. */
function statusOf({ findings }: CheckReport): Finding['status'] {
  for (const status of ['error', 'warning', 'ok'] as const) {
    if (findings.some((finding) => finding.status === status)) return status
  }
  return findings.length === 0 ? 'ok' : 'skipped'
}

/** `-format=json`. Field names must stay. */
export function diagnosisShape(reports: readonly CheckReport[]): unknown {
  return {
    Status: ['ok', 'warning', 'error'][exitCodeOf(reports)],
    Checks: reports.map((report) => ({
      Name: report.name,
      Status: statusOf(report),
      Findings: report.findings.map(({ status, text, advice = '', command = '' }) => ({
        Status: status,
        Found: text,
        Advice: advice,
        Command: command,
      })),
    })),
  }
}

/**
 * The findings, the worst first, each with its remedy. One line if all is well.
 * @param verbose shows also what is well
 */
export function diagnosisLines(reports: readonly CheckReport[], verbose: boolean): string[] {
  const width = Math.max(...reports.map(({ name }) => name.length)) + 2
  const linesWith = (status: Finding['status']) =>
    reports.flatMap(({ name, findings }) =>
      findings
        .filter((finding) => finding.status === status)
        .flatMap(({ text, advice, command }) => [
          `${status.padEnd(9)}${name.padEnd(width)}${text}`,
          ...[...(advice ? [advice] : []), ...(command === undefined ? [] : [`$ ${command}`])].map(
            (line) => `${' '.repeat(9 + width)}${line}`,
          ),
        ]),
    )
  const problems = [...linesWith('error'), ...linesWith('warning')]
  const others = verbose ? [...linesWith('skipped'), ...linesWith('ok')] : []
  return [...problems, ...others, summary(reports)]
}

const namesMax = 3

function summary(reports: readonly CheckReport[]): string {
  const faulty = reports.filter((report) => ['error', 'warning'].includes(statusOf(report)))
  const incomplete = reports.filter(({ findings }) => findings.some(({ status }) => status === 'skipped'))
  const rest =
    incomplete.length === 0
      ? ''
      : ` ${incomplete.length > namesMax ? `${incomplete.length} checks` : `The ${listed(incomplete.map(({ name }) => name))} ${incomplete.length === 1 ? 'check' : 'checks'}`} could not run fully; use -verbose for details.`
  const count = `${reports.length} checks`
  return faulty.length === 0
    ? `No problems found in ${count}.${rest}`
    : `${faulty.length} of ${count} found a problem.${rest}`
}
