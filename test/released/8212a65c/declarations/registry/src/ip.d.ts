export declare function parseIp(text: string): number[] | undefined
export declare function parseIpv4(text: string): number[] | undefined
export declare function formatIp(octets: readonly number[]): string
export declare function canonicalIp(text: string): string | undefined
