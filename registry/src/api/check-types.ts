/**
 * The types of health checks: what each one needs, the fields that ask for it in a registration or a configuration file, and how
 * it is recognized on disk. `io/node-probe.ts` runs those that have an interval.
 */
import type { Millis, NodeName, ServiceId } from '../model.ts'
import type { CheckRegistration } from './shapes.ts'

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

/** The fields of a check, over HTTP and in configuration files. A request is refused for the first wrong one in this order. */
export const checkFields = {
  CheckID: 'text',
  Name: 'text',
  Notes: 'text',
  Status: 'text',
  Args: 'texts',
  HTTP: 'text',
  TCP: 'text',
  UDP: 'text',
  GRPC: 'text',
  GRPCUseTLS: 'boolean',
  DockerContainerID: 'text',
  OSService: 'text',
  H2PING: 'text',
  H2PingUseTLS: 'boolean',
  TCPUseTLS: 'boolean',
  AliasNode: 'text',
  AliasService: 'text',
  DisableRedirects: 'boolean',
  Method: 'text',
  Header: 'headers',
  Body: 'text',
  TTL: 'duration',
  Interval: 'duration',
  Timeout: 'duration',
  TLSSkipVerify: 'boolean',
  TLSServerName: 'text',
  OutputMaxSize: 'number',
  SuccessBeforePassing: 'number',
  FailuresBeforeWarning: 'number',
  FailuresBeforeCritical: 'number',
  DeregisterCriticalServiceAfter: 'duration',
} as const satisfies Record<Exclude<keyof CheckRegistration, 'ServiceID'>, keyof FieldValues>

interface FieldValues {
  text: string
  texts: string[]
  boolean: boolean
  number: number
  duration: Millis
  headers: Record<string, string[]>
}

/** A check as the client wrote it, before its type is determined. A missing field has the zero value of its type. */
export type GivenCheck = { [Name in keyof typeof checkFields]: FieldValues[(typeof checkFields)[Name]] }

/** Whether the check names something to probe, and so needs an interval. */
export function isPeriodic({ Args, HTTP, TCP, UDP, GRPC, OSService, H2PING }: GivenCheck): boolean {
  return [Args, HTTP, TCP, UDP, GRPC, OSService, H2PING].some((target) => target.length > 0)
}

/** If a check names several types, the first one in Consul's order wins. */
export function kindOf(check: GivenCheck): CheckKind {
  const { Interval: interval, TLSSkipVerify: tlsSkipVerify, TLSServerName: tlsServerName } = check
  const named = tlsServerName === '' ? {} : { tlsServerName }
  const timeout = Math.max(0, check.Timeout)
  const limit = check.OutputMaxSize > 0 ? { outputMax: check.OutputMaxSize } : {}
  if (check.GRPC !== '') {
    return { type: 'grpc', target: check.GRPC, tls: check.GRPCUseTLS, tlsSkipVerify, ...named, interval, timeout }
  }
  if (check.HTTP !== '') {
    return {
      type: 'http',
      url: check.HTTP,
      method: check.Method || 'GET',
      headers: check.Header,
      body: check.Body,
      tlsSkipVerify,
      ...named,
      interval,
      timeout,
      ...limit,
      ...(check.DisableRedirects ? { disableRedirects: true } : {}),
    }
  }
  if (check.TTL > 0) return { type: 'ttl', ttl: check.TTL, ...limit }
  if (check.TCP !== '' || check.H2PING !== '') {
    const tls = check.TCP !== '' ? check.TCPUseTLS : check.H2PingUseTLS
    return {
      type: 'tcp',
      target: check.TCP || check.H2PING,
      ...(tls ? { tls, tlsSkipVerify, ...named } : {}),
      ...(check.TCP === '' ? { http2: true } : {}),
      interval,
      timeout,
    }
  }
  if (check.AliasNode !== '' || check.AliasService !== '') {
    return { type: 'alias', node: check.AliasNode, service: check.AliasService }
  }
  const { Args: args, DockerContainerID: container } = check
  if (args.length > 0 && container !== '') return { type: 'docker', container, args, interval, timeout, ...limit }
  if (args.length > 0) return { type: 'script', args, interval, timeout, ...limit }
  if (check.UDP !== '') return { type: 'udp', target: check.UDP, interval, timeout }
  return { type: 'os_service', service: check.OSService, interval, timeout }
}

type Fields = Record<string, unknown>
const hasInterval = (how: Fields) => typeof how.interval === 'number'
const hasArguments = (how: Fields) =>
  hasInterval(how) && Array.isArray(how.args) && how.args.every((argument) => typeof argument === 'string')

/** The field validators by check type. A type missing here could be registered, but not read at the next start. */
const hasFieldsOf: Record<CheckKind['type'], (how: Fields) => boolean> = {
  maintenance: () => true,
  ttl: (how) => typeof how.ttl === 'number',
  alias: (how) => typeof how.node === 'string' && typeof how.service === 'string',
  script: hasArguments,
  docker: hasArguments,
  http: hasInterval,
  tcp: hasInterval,
  udp: hasInterval,
  grpc: hasInterval,
  os_service: hasInterval,
}

/** Recognizes the kind of a check in a document of the data directory. */
export function isCheckKind(how: Fields): boolean {
  const { type } = how
  return typeof type === 'string' && Object.hasOwn(hasFieldsOf, type) && hasFieldsOf[type as CheckKind['type']](how)
}

/** The `Definition` that Consul shows for a check whose definition it does not have. */
export const emptyCheckDefinition = {
  Interval: '0s',
  Timeout: '0s',
  DeregisterCriticalServiceAfter: '0s',
  HTTP: '',
  Header: null,
  Method: '',
  Body: '',
  TLSSkipVerify: false,
  TCP: '',
} as const
