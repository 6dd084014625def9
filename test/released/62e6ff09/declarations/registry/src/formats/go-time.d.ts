import type { Millis } from '../model.js'
export declare function rfc3339Time(wall: Millis): string
export declare function parseRfc3339(text: string): Millis | undefined
export declare function goTimeString(wall: Millis): string
