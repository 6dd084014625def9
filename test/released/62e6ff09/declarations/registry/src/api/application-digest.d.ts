export declare function applicationDigest(application: string): string
export declare const isComposeApplication: (application: string) => boolean
