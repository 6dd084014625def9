import { type Meta } from './meta-text.js'
export type NetworkPath =
  | {
      kind: 'lan'
      address: string
    }
  | {
      kind: 'direct'
      address: string
    }
  | {
      kind: 'relay'
      relay: string
      isOnLan?: boolean
    }
  | {
      kind: 'down'
      address: string
    }
export interface DeviceActivity {
  isConnected: boolean
  handshakeAt: number
}
export interface PathReport {
  paths: ReadonlyMap<string, NetworkPath>
  devices: ReadonlyMap<string, DeviceActivity>
}
export declare function pathReportAsMeta({ paths, devices }: PathReport): Meta
export declare function readPathReport(meta: Meta | null | undefined): PathReport
export declare function pathText(path: NetworkPath): string
