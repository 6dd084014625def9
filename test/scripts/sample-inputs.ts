import { Inputs } from '../../scripts/test/inputs.ts'

/** The inputs in a repository that has these files, given by path and text. */
export function sampleInputs(texts: Record<string, string>): Inputs {
  const files = Object.entries(texts).map(([path, text]) => [path, { text }] as const)
  return new Inputs(new Map(files))
}
