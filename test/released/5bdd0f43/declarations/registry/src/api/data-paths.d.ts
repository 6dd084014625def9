export declare const isNeverData: (path: string) => boolean
