import { type Meta } from './meta-text.js'
export declare const interchangeableLabel = 'rollcall.interchangeable'
export interface Replica {
  id: string
  service: string
  isReady: boolean
  isInterchangeable: boolean
}
export declare function withReplicas(meta: Meta, replicas: readonly Replica[]): Meta
export declare function readReplicas(meta: Meta | null | undefined): Replica[]
