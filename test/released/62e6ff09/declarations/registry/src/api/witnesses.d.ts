export declare const witnessKey: (host: string) => string
export declare const witnessMark = 'witness'
