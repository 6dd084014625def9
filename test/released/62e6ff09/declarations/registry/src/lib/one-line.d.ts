export declare function oneLine(text: string): string
export declare const withEscapedControls: (text: string) => string
export declare const linesOf: (text: string) => string[]
export declare function fieldText(value: unknown): string
