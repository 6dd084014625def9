/**
 * One class for each reason that a caller can act on. `http/steps/error-response.ts` alone turns them into status codes, and `dns/` into rcodes.
 * Messages start in lower case unless Consul's clients match the text. The class names travel between agents.
 */
import type { RequiredPermission } from './acl/access.ts'

/** The caller's input is wrong. The message names the value, what was expected and what to do. */
export class BadRequest extends Error {
  override name = 'BadRequest'
}

/** The thing named does not exist. */
export class NotFound extends Error {
  override name = 'NotFound'
}

/** More bytes than the limit allows. */
export class TooLarge extends Error {
  override name = 'TooLarge'
}

/** The token of the request lacks a permission. With a `need`, clients get the words of `acl/refusal-message.ts`, not the message. */
export class PermissionDenied extends Error {
  override name = 'PermissionDenied'
  readonly need: RequiredPermission | undefined
  constructor(message = 'Permission denied', need?: RequiredPermission) {
    super(message)
    this.need = need
  }
}

/** There is no token with this secret, any more or at all. The text is Consul's. */
export class AclNotFound extends Error {
  override name = 'AclNotFound'
  constructor(message = 'ACL not found') {
    super(message)
  }
}

/**
 * After a start, until the state has come from a leader: whether there is such a token cannot be known. Clients try again later;
 * hearing that their token does not exist, some would give up for good.
 */
export class NoTokensYet extends AclNotFound {}

/** The client asks more often than it may. The text is Consul's. */
export class TooManyRequests extends Error {
  override name = 'TooManyRequests'
  constructor(message = 'rate limit exceeded, try again later') {
    super(message)
  }
}

/** The command was understood and refused by the state (Consul answers 500 with the reason). */
export class Refused extends Error {
  override name = 'Refused'
}

/** The leader has not heard from a majority of the voters that this change of servers would leave. Retrying may succeed. */
export class MajorityUnheard extends Refused {
  override name = 'MajorityUnheard'
}

/** No leader was reached within the time limit. The text is Consul's: clients match it. */
export class NoLeader extends Error {
  override name = 'NoLeader'
  constructor(message = 'No cluster leader', options?: ErrorOptions) {
    super(message, options)
  }
}

/** This server is not the leader; nothing was proposed. */
export class NotLeader extends Error {
  override name = 'NotLeader'
  readonly leader: string | undefined
  constructor(leader?: string) {
    super(leader === undefined ? 'not the leader, and no leader is known' : `not the leader; the leader is ${leader}`)
    this.leader = leader
  }
}

/** The outcome is unknown: the write may or may not be applied. Never retried silently. */
export class LeadershipLost extends Error {
  override name = 'LeadershipLost'
}

/** Too many entries wait for the log. Nothing was proposed; the caller may retry. */
export class Busy extends Error {
  override name = 'Busy'
}

/** The node is shutting down. */
export class Stopped extends Error {
  override name = 'Stopped'
  constructor(
    message = 'this agent is shutting down; use another agent, or try again after it has restarted',
    options?: ErrorOptions,
  ) {
    super(message, options)
  }
}

/** Data on disk that fails its checksum where a torn tail cannot be the cause. */
export class Corrupt extends Error {
  override name = 'Corrupt'
}

/** A file whose format only a newer version of this program understands. The file is sound and stays as it is. */
export class TooNew extends Error {
  override name = 'TooNew'
  readonly file: string
  readonly found: number
  readonly understood: number
  /**
   * Both numbers are versions of the file's format.
   * @param build the version of Rollcall that used the data directory last, if known
   */
  constructor(file: string, found: number, understood: number, build?: string) {
    const remedy = build === undefined ? 'the newer version again' : `Rollcall ${build} or later`
    super(
      `${file} has format ${found} because a newer version wrote it, but this version only supports format ${understood}. ` +
        `Start ${remedy}. To roll back, use a copy of the data directory from before the upgrade, or an empty directory`,
    )
    this.file = file
    this.found = found
    this.understood = understood
  }
}

/** Throws when `condition` is false. A broken invariant halts the node: a wrong answer is worse than none. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`)
}

/** No connection to the other agent: it has not seen the request, so a retry is safe. */
export class Unreachable extends Error {
  override name = 'Unreachable'
}

/** The request was sent and not answered: the other agent may or may not have acted on it. */
export class Unanswered extends Error {
  override name = 'Unanswered'
}

/** The datacenter is unknown here. The text is Consul's. */
export class NoPath extends Error {
  override name = 'NoPath'
  constructor(message = 'No path to datacenter', options?: ErrorOptions) {
    super(message, options)
  }
}

/** The datacenter is known, but none of its servers answers. Nothing was done there. The message names the servers tried. */
export class DatacenterLost extends Error {
  override name = 'DatacenterLost'
}
