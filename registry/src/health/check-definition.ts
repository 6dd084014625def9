/** The definition of a check, as it was registered. Times are milliseconds. */
import type { CheckId, CheckStatus, Millis, NodeName, ServiceId } from '../model.ts'

export interface CheckDefinition {
  id: CheckId
  name: string
  notes: string
  /** '' is a check of the node. */
  serviceId: ServiceId
  /** Before the first result: Consul's default is critical. */
  initialStatus: CheckStatus
  /** The registration itself says critical, so `successesBeforePassing` counts from the first result on. */
  isCriticalGiven?: true
  initialOutput: string
  /** The number of consecutive results that change the status; 0 and 1 both mean at once. */
  successesBeforePassing: number
  failuresBeforeCritical: number
  /** This many failures, fewer than for critical, make the check a warning; absent: none do. */
  failuresBeforeWarning?: number
  /**
   * The service is deregistered after being critical for this long; 0: never. Consul checks every 30 s, and the minimum
   * is a minute.
   */
  deregisterServiceAfter: Millis
  how: CheckKind
}

/** `outputMax`: the length of the stored output, where the check sets a lower limit than the agent. */
export type CheckKind =
  /** Keeps its first status until it is removed. */
  | { type: 'maintenance' }
  | { type: 'ttl'; ttl: Millis; outputMax?: number }
  | {
      type: 'http'
      url: string
      method: string
      headers: Record<string, string[]>
      body: string
      tlsSkipVerify: boolean
      tlsServerName?: string
      interval: Millis
      timeout: Millis
      outputMax?: number
      /** The response to a redirect is the result. */
      disableRedirects?: boolean
    }
  /**
   * Passes when a connection can be made; with `tls` one with a trusted certificate, with `http2` one that answers a
   * ping. All are one type, because agents of the first version read these files too, and reject unknown types.
   */
  | {
      type: 'tcp'
      target: string
      tls?: boolean
      http2?: boolean
      tlsSkipVerify?: boolean
      tlsServerName?: string
      interval: Millis
      timeout: Millis
    }
  /** Sends an empty datagram. Fails only when the other host reports that the port is closed. */
  | { type: 'udp'; target: string; interval: Millis; timeout: Millis }
  /** `target`: `host:port` or `host:port/service`, for `grpc.health.v1.Health/Check`. */
  | {
      type: 'grpc'
      target: string
      tls: boolean
      tlsSkipVerify: boolean
      tlsServerName?: string
      interval: Millis
      timeout: Millis
    }
  /** Runs a program on this host. The arguments are not passed through a shell. */
  | { type: 'script'; args: string[]; interval: Millis; timeout: Millis; outputMax?: number }
  /** Runs a program in a container on this host. */
  | { type: 'docker'; container: string; args: string[]; interval: Millis; timeout: Millis; outputMax?: number }
  /** Asks systemd for the state of a unit on this host. */
  | { type: 'os_service'; service: string; interval: Millis; timeout: Millis }
  /** Follows the checks of a service; `node` '': of this agent. `service` '': follows the checks of the node alone. */
  | { type: 'alias'; node: NodeName; service: ServiceId }

/** Whether the check runs a program from its definition: only allowed if the operator enabled script checks. */
export function runsProgram({ type }: CheckKind): boolean {
  return type === 'script' || type === 'docker'
}

/** Consul's name for the type of a check. */
export function typeName(how: CheckKind): string {
  return how.type === 'tcp' && how.http2 === true ? 'h2ping' : how.type
}
