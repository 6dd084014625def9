/** `GET /v1/rollcall/resolution`: whether DNS resolves a service to an address. */
import type { Instance } from '../model.ts'

export interface ServiceQuestion {
  service: string
  /** A full DNS name of the service. Default: SERVICE.service.DOMAIN. */
  name: string | undefined
  /** The datacenter for a name that has none. */
  datacenter: string | undefined
  /** The instances that the caller may read. */
  instances: readonly Instance[]
}

export interface NameResolutionShape {
  /** Why the name does not resolve, for people; '' if it resolves. */
  Reason: string
  /** `dns_config.only_passing` of the agent. */
  OnlyPassing: boolean
}
