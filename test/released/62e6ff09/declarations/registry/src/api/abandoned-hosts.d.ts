export declare const abandonedPrefix = 'rollcall/deploy/abandoned/'
export declare const abandonedCheckId = '_host_abandoned'
export declare const abandonedText: (host: string) => string
