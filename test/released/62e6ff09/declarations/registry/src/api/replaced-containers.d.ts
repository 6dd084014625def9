export declare const replacedPrefix = 'rollcall/deploy/replaced/'
export declare const replacedKey: (containerId: string) => string
export declare const replacedText: string
