export declare function looksSecret(name: string, value: string): boolean
export declare const hiddenValue = '\u2026'
export declare function shownTag(tag: string): string
export declare const isSecretName: (name: string) => boolean
export declare function withoutUrlSecrets(text: string): string
export declare const shownUrl: (url: string) => string
export declare function bareUrl(address: string): string
export declare const withoutTerminalSequences: (text: string) => string
export declare function shownText(text: string): string
export declare function shownFields(fields: Readonly<Record<string, unknown>>): Record<string, unknown>
export declare function withoutEchoes(response: string, secrets: readonly string[]): string
export declare function shownCause(cause: string): string
export declare function withoutSecrets<
  Service extends {
    tags: string[]
    meta: Record<string, string> | null
  },
>(service: Service): Service
