export declare function decodeTextFile(bytes: Uint8Array, file?: string): string
export declare function lineAt(text: string, at: number): number
