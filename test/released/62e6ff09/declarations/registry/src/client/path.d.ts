export declare function unsafeNameIn(path: string): string | undefined
export declare function isUnsafeInPath(name: string, last?: boolean): boolean
export declare function fitsInPath(name: string): boolean
export declare function unprintableIn(name: string): string | undefined
export declare function agentPath(
  prefix: string,
  id: string,
): {
  path: string
  query: {
    id?: string
  }
}
