type Content = string | AsyncIterable<Uint8Array>
interface WriteOptions {
  mode?: number
  verify?: (content: AsyncIterable<Uint8Array>) => Promise<unknown>
  temporaryName?: string
  isBackup?: boolean
  warn?: (line: string) => void
}
export declare function writeUserFile(path: string, content: Content, options?: WriteOptions): Promise<void>
export declare function removeUserFile(path: string): Promise<void>
export declare function isStandardOutput(path: string): Promise<boolean>
