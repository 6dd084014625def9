export declare const logStreamPath = 'container-logs'
export declare const logStreamMeta = 'rollcall-logs'
export declare const logLinesMax = 100000
export type LogEntry = [time: string, text: string]
export interface LogSource {
  id: string
  name: string
  host: string
}
export type LogMessage =
  | {
      type: 'lines'
      source: LogSource
      entries: LogEntry[]
    }
  | {
      type: 'warning'
      subject: string
      text: string
    }
