export declare const rollcallVersion: string
export declare const consulVersion: string
