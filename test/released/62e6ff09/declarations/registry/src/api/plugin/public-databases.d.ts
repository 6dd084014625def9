interface HostPort {
  address: string
  hostPort: string
  containerPort: number
  protocol: string
}
export interface DatabasePort extends HostPort {
  usesHostNetwork: boolean
}
interface Program {
  image: string
  command: string
  usesHostNetwork: boolean
  publishedPorts: readonly HostPort[]
}
export declare function databasePortsOf({ image, command, usesHostNetwork, publishedPorts }: Program): DatabasePort[]
export interface ListedContainer {
  Names: string[]
  Image?: string
  Command?: string
  HostConfig?: {
    NetworkMode?: string
  }
  Ports:
    | {
        IP?: string
        PrivatePort: number
        PublicPort?: number
        Type?: string
      }[]
    | null
}
export declare function listedDatabasePorts({ Image, Command, HostConfig, Ports }: ListedContainer): DatabasePort[]
export declare function isPublicPort({ address }: Pick<HostPort, 'address'>, hostAddresses: readonly string[]): boolean
export interface PublicDatabase extends Pick<DatabasePort, 'hostPort' | 'containerPort' | 'usesHostNetwork'> {
  isOnEveryHost?: boolean
}
export declare const publicDatabaseIdPrefix: (host: string, container: string) => string
export declare function publicDatabaseTitle(
  container: string,
  host: string,
  { hostPort, containerPort, usesHostNetwork }: PublicDatabase,
): string
export declare function publicDatabaseAdvice<Code>(
  { hostPort, containerPort, usesHostNetwork, isOnEveryHost }: PublicDatabase,
  code: (text: string) => Code,
): (string | Code)[]
