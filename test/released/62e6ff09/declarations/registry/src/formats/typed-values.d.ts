export type Typed<T> =
  | {
      value: T
      mistake?: undefined
    }
  | {
      value?: undefined
      mistake: string
    }
export declare function typedText(text: string): string
export declare function typedTruth(text: string): Typed<boolean>
export declare function typedDuration(text: string): Typed<string>
export declare function typedHost(text: string): Typed<string>
export declare function hostIn(text: string): string | undefined
export declare function hostMistake(text: string): string
export declare function isHost(text: string): boolean
export declare function isHttpUrl(text: string): boolean
export declare function dnsServer(text: string): string | undefined
