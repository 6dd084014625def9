export declare const proxyContainer = 'rollcall-traefik'
export declare const entryService = 'rollcall-entry'
export declare const entryMeta: {
  readonly hasHook: 'hook'
  readonly hasHttps: 'https'
  readonly activeSince: 'active-since'
}
export declare const floatingService = 'rollcall-floating-ip'
export declare const floatingMeta: {
  readonly address: 'address'
  readonly isHeld: 'held'
}
export declare const isOwnService: (name: string) => boolean
export declare const entryNotices: {
  readonly site: 'site-failure'
  readonly certificate: 'site-certificate'
  readonly route: 'site-route'
  readonly proxy: 'proxy-failure'
  readonly hook: 'entry-hook'
}
export declare const defaultCertificateNames: {
  readonly traefik: 'TRAEFIK DEFAULT CERT'
  readonly placeholder: 'No certificate yet'
}
export declare const isDefaultCertificate: ({ subject }: { subject: string }) => boolean
export declare const retriedOrderFact = 'retried'
export declare const siteCheckKey = 'site_check'
export declare const siteName: (url: string) => string
export declare function sitesInTags(tags: readonly string[]): string[]
export declare function siteUrls(labels: Readonly<Record<string, string>>): string[]
