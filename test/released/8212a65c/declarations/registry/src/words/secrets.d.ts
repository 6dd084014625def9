export declare function looksSecret(name: string, value: string): boolean
export declare const hiddenValue = '\u2026'
export declare function shownTag(tag: string): string
export declare function shownText(text: string): string
export declare function shownCause(cause: string): string
export declare function withoutSecrets<
  Service extends {
    tags: string[]
    meta: Record<string, string> | null
  },
>(service: Service): Service
