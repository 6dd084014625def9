/**
 * The log stream that `docker rollcall ui` serves to the web UI's script. The script comes from an agent, which may be one release apart, so only add fields.
 *
 * The query has `project`, `tail`, optionally `service`, and `after=ID@TIME` for each container whose lines the page already has.
 * The response has one `LogMessage` per line, as JSON.
 */

/** The stream's path below the root of the web UI. Agents do not serve this path. */
export const logStreamPath = 'container-logs'
/** The name of the `<meta>` element by which the plugin announces the stream. */
export const logStreamMeta = 'rollcall-logs'
/** The most lines that a page keeps, and that the plugin requests from a container's past. */
export const logLinesMax = 100_000

/** The time is in Unix seconds with ten digits and nine decimals, so times sort as text. */
export type LogEntry = [time: string, text: string]

export interface LogSource {
  /** The container's short ID. */
  id: string
  /** The service and the replica's number: `web-2`. */
  name: string
  host: string
}

export type LogMessage =
  | { type: 'lines'; source: LogSource; entries: LogEntry[] }
  /** Says why lines are missing. Replaces the earlier warning with the same subject; an empty text removes the warning. */
  | { type: 'warning'; subject: string; text: string }
