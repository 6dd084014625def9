export declare function parseJsonText(text: string, reviver?: Parameters<typeof JSON.parse>[1]): unknown
export declare function duplicateNames(text: string): string[]
export declare function quoteError(character: string): string | undefined
