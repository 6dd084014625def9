export interface Subnet {
  first: number
  bits: number
}
export declare const pool: Subnet
export declare function parseSubnet(text: string): Subnet | undefined
export declare const subnetText: (subnet: Subnet) => string
export declare function addressIn({ first }: Subnet, at: number): string
export declare function overlaps(one: Subnet, other: Subnet): boolean
export declare function isHostSubnet(subnet: Subnet): boolean
export declare function freeSubnet(taken: readonly Subnet[]): Subnet | undefined
export declare const widened: ({ first }: Subnet, bits: number) => Subnet
export declare function contains(range: Subnet, address: string): boolean
export declare function divided(range: Subnet, bits: number): Subnet[]
