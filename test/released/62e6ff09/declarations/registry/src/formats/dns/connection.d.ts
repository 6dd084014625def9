export interface Stream {
  readonly destroyed: boolean
  readonly writableNeedDrain: boolean
  write(bytes: Uint8Array): void
  pause(): void
  resume(): void
  end(): void
  destroy(): void
}
type Respond = (packet: Uint8Array, done: (reply: Uint8Array | undefined) => void) => void
export declare class Connection {
  constructor(stream: Stream, respond: Respond, onMessage: () => void)
  data(bytes: Buffer): void
  ended(): void
  continue(): void
}
export declare function takeMessage(received: Buffer): Buffer | undefined
export declare function framed(packet: Uint8Array): Buffer
