/** The errors that the plugin shows to its user. The proxy sends `status` and the message to the Docker client. */

export class PluginError extends Error {
  readonly status: number

  constructor(status: number, message: string, options?: ErrorOptions) {
    super(message, options)
    this.status = status
  }
}

/** A request that could lose data, or that the cluster cannot fulfil. */
export class Refusal extends PluginError {
  constructor(message: string) {
    super(409, message)
  }
}

export class HostUnreachable extends PluginError {
  readonly host: string

  constructor(host: string, cause: unknown) {
    super(503, `${host} is unreachable: ${messageOf(cause)}`, { cause })
    this.host = host
  }
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
