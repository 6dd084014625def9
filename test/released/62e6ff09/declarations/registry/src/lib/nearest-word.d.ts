export declare function nearestWord(word: string, among: readonly string[]): string | undefined
