/** Records what one command did to a project, for events and the Projects page. */
import type { ProjectState } from './project-state.ts'
import type { Resources } from './resources.ts'

export type Action = 'deployment' | 'move' | 'drain'

export class History {
  constructor(_resources: Resources, _state: ProjectState) {}

  /** Names what the command does. Without this call, a command that creates containers counts as a deployment. */
  describe(_action: Action): void {}

  fail(_reason: string): void {}

  /** Compares the project's containers with those at the start. Never fails. */
  async save(): Promise<void> {}
}
