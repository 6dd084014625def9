import type { NodeName } from './model.js'
export interface ProjectNetwork {
  name: string
  aliases: readonly string[]
  isInternal: boolean
}
declare const nameFaults: readonly ['own-dns', 'ndots', 'search']
export type NameFault = (typeof nameFaults)[number]
export interface ProjectContainer {
  host: NodeName
  project: string
  name: string
  isRunning: boolean
  address: string
  nameFault: NameFault | undefined
  networks: readonly ProjectNetwork[]
}
type Meta = Readonly<Record<string, string>>
export declare const isProjectName: (text: string) => boolean
export declare function projectMeta(
  projects: readonly string[],
  containers: readonly ProjectContainer[],
): {
  meta: Meta
  leftOut: number
}
export interface HostProjects {
  host: NodeName
  projects: string[]
  containers: ProjectContainer[]
}
export declare function readProjects(host: NodeName, meta: Meta | null | undefined): HostProjects
export declare function mayTalk(one: ProjectContainer, other: ProjectContainer): boolean
export interface Destination {
  outcome: 'own-host' | 'other-hosts' | 'stopped' | 'internal'
  containers: ProjectContainer[]
}
export declare function destinationsOf(
  asker: ProjectContainer,
  all: readonly ProjectContainer[],
): Map<string, Destination>
