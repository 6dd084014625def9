export declare const tarBlockBytes = 512
export declare const tarEnd: Buffer<ArrayBuffer>
export declare function tarPadding(size: number): Buffer
export declare function tarHeader(name: string, size: number, at: number, owner?: number): Buffer
export declare function tarEntry(header: Buffer):
  | {
      name: string
      size: number
    }
  | undefined
export declare function isTarEnd(header: Buffer): boolean
