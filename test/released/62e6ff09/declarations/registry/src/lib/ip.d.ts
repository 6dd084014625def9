export declare function parseIp(text: string): number[] | undefined
export declare function parseIpv4(text: string): number[] | undefined
export declare function formatIp(octets: readonly number[]): string
export declare function canonicalIp(text: string): string | undefined
export declare const isLoopback: (address: string) => boolean
export declare const isWildcard: (address: string) => boolean
export declare function isPublicAddress(address: string): boolean
