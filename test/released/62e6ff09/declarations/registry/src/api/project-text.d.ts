import { type HostProjects, type NameFault, type ProjectContainer } from './projects.js'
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
export declare function setupNotes(hosts: ProjectOverview['hosts'], hidesHosts?: boolean): string[]
export declare function placeText({ address, isRunning }: ProjectContainer): string
export declare const serviceOf: ({ networks }: ProjectContainer) => string
export declare const oneOffServiceOf: ({ name, project }: ProjectContainer) => string | undefined
export declare function destinationLines(asker: ProjectContainer, all: readonly ProjectContainer[]): string[]
