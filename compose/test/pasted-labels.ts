/** Reads the labels that a refusal tells the user to paste. */
import assert from 'node:assert/strict'
import { parse } from 'yaml'

/** By service, as Compose would resolve them. */
export function pastedLabels(output: string): Record<string, Record<string, string>> {
  const blocks = output.match(/^services:\n( .*\n?)+/gm) ?? assert.fail(`no labels to paste in:\n${output}`)
  const services = blocks.flatMap((block) =>
    Object.entries<{ labels: string[] }>(parse(block, { logLevel: 'error' }).services),
  )
  const labelsOf = (lines: string[]) =>
    Object.fromEntries(lines.map((line) => line.replaceAll('$$', '$').split(/=(.*)/s)))
  return Object.fromEntries(services.map(([name, { labels }]) => [name, labelsOf(labels)]))
}
