export declare function nameservers(text: string): string[]
export declare const relayOf: (file: string) => string
