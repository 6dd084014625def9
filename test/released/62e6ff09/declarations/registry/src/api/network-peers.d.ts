export declare const defaultTunnelPort = 51820
export declare const deviceRange = '10.210.0.0/24'
export declare const networkRange = '10.210.0.0/15'
export declare const tunnelMtu = 1340
export interface TunnelHostShape {
  Name: string
  PublicKey: string
  Subnet: string
  Port: number
  Endpoint: string
}
export interface TunnelHostRequest extends Omit<TunnelHostShape, 'Name' | 'Subnet'> {
  Subnet?: string
  Avoid?: string[]
}
export interface DeviceShape {
  Name: string
  PublicKey: string
  Address: string
  Host: string
}
export type DeviceRequest = Pick<DeviceShape, 'PublicKey' | 'Host'>
export interface NetworkPeersShape {
  Hosts: TunnelHostShape[]
  Devices: DeviceShape[]
}
export interface FirstPeersShape {
  Host: string
  Hosts: TunnelHostShape[]
  Outside?: string[]
}
export declare const tunnelAddressOf: ({ Subnet }: Pick<TunnelHostShape, 'Subnet'>) => string
export declare const isWireGuardKey: (key: unknown) => key is string
export declare const isPort: (port: unknown) => boolean
export declare function isSubnetText(text: unknown): boolean
export declare function parseEndpoint(text: string):
  | {
      address: string
      port: number
    }
  | undefined
export declare function isOutsideEndpoint(text: unknown): boolean
