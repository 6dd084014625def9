export declare const isNeverData: (path: string) => boolean
export declare const defaultDataDirectory: (project: string) => string
