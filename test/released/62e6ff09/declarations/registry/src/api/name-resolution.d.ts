import type { Instance } from '../model.js'
export interface ServiceQuestion {
  service: string
  name: string | undefined
  datacenter: string | undefined
  instances: readonly Instance[]
}
export interface NameResolutionShape {
  Reason: string
  OnlyPassing: boolean
}
