export declare function unsafeNameIn(path: string): string | undefined
export declare function isUnsafeInPath(name: string, last?: boolean): boolean
export declare function agentPath(
  prefix: string,
  id: string,
): {
  path: string
  query: {
    id?: string
  }
}
