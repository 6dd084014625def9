import type { NodeName } from '../model.js'
import { type Meta } from './meta-text.js'
export interface ProjectNetwork {
  name: string
  aliases: readonly string[]
  isInternal: boolean
  address?: string
}
declare const nameFaults: readonly ['own-dns', 'ndots', 'search']
export type NameFault = (typeof nameFaults)[number]
export interface ProjectContainer {
  host: NodeName
  project: string
  name: string
  id?: string
  isRunning: boolean
  address: string
  nameFault: NameFault | undefined
  networks: readonly ProjectNetwork[]
}
export declare const isProjectName: (text: string) => boolean
export declare const publishedName: (name: string) => string
export declare function projectMeta(
  projects: readonly string[],
  containers: readonly ProjectContainer[],
  used?: Meta,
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
export declare function connectingNetworks(asker: ProjectContainer, other: ProjectContainer): ProjectNetwork[]
export declare function mayTalk(one: ProjectContainer, other: ProjectContainer): boolean
export declare function addressInNetwork(asker: ProjectContainer, other: ProjectContainer, network: string): string
export interface Destination {
  outcome: 'own-host' | 'other-hosts' | 'stopped' | 'internal'
  containers: ProjectContainer[]
}
export declare function destinationsOf(
  asker: ProjectContainer,
  all: readonly ProjectContainer[],
): Map<string, Destination>
export declare function namesInNetwork(
  { name, id }: Pick<ProjectContainer, 'name' | 'id'>,
  network: Pick<ProjectNetwork, 'name' | 'aliases'>,
): string[]
