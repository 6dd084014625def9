export type Meta = Readonly<Record<string, string>>
export declare function metaCapacity(used?: Meta): number
export declare function textAsMeta(prefix: string, text: string): Meta
export declare function textInMeta(prefix: string, meta: Meta | null | undefined): string
