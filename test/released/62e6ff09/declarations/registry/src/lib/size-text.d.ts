export declare function sizeText(bytes: number): string
export declare function memoryText(bytes: number): string
