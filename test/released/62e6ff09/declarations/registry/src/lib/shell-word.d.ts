export declare function shellWord(text: string): string
