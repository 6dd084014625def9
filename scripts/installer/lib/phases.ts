/** A run is a list of named phases. Each phase looks at the host before it acts, so an interrupted run can be repeated. */
export interface Phase {
  /** An instruction, such as "Start the containers". */
  title: string
  apply(): unknown
}

export const phase = (title: string, apply: () => unknown, isNeeded = true): Phase[] =>
  isNeeded ? [{ title, apply }] : []

export const listPhases = (phases: readonly Pick<Phase, 'title'>[]): string =>
  phases.map(({ title }, index) => `  ${index + 1}. ${title}`).join('\n')
