import type { Millis } from '../model.js'
export declare function parseDuration(text: string): Millis
export declare function formatDuration(duration: Millis): string
