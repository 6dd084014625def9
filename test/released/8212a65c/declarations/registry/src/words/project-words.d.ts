import { type HostProjects, type NameFault, type ProjectContainer } from '../projects.js'
export declare const nameFaultTexts: Readonly<Record<NameFault, string>>
export interface ProjectOverview {
  project: string
  hosts: {
    host: string
    containers: ProjectContainer[]
  }[]
  notes: string[]
}
export declare function projectOverviews(all: readonly HostProjects[]): ProjectOverview[]
export declare function placeText({ address, isRunning }: ProjectContainer): string
export declare const serviceOf: ({ networks }: ProjectContainer) => string
export declare function destinationLines(asker: ProjectContainer, all: readonly ProjectContainer[]): string[]
