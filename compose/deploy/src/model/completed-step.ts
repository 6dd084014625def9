/** The result of a step. A later step takes this result as an argument, so that the type checker enforces their order. */
export interface Completed<Step extends 'observation' | 'revision' | 'backups'> {
  step: Step
}
