/** The options that Traefik reads from labels, as in the types of its dynamic configuration. */

/** The newest release of Traefik 3 whose options are all in this file. */
export const knownMinorVersion = 7

/** `map` accepts any further parts in the key. */
type OptionType = 'boolean' | 'integer' | 'map' | 'other'

/** The keys lack the name of the router, service or middleware. `?` marks a Boolean, `#` an integer, and `.*` a map. */
const optionsByParent: Record<string, string> = {
  'http.routers': `
    entrypoints middlewares service rule parentrefs.* rulesyntax priority# tls defaultrule.*
    deniedencodedpathcharacters.*`,
  'http.routers.tls': 'options certresolver',
  'http.routers.tls.domains': 'main sans',
  'http.routers.observability': 'accesslogs? metrics? tracing? traceverbosity metadata.*',
  'http.services': 'middlewares highestrandomweight.* weighted.* mirroring.* failover.*',
  'http.services.loadbalancer': 'sticky strategy passhostheader? serverstransport nginxupstreamhashby.*',
  'http.services.loadbalancer.sticky': 'cookie',
  'http.services.loadbalancer.sticky.cookie': 'name secure? httponly? samesite maxage# path domain expires.*',
  'http.services.loadbalancer.server': 'url weight# preservepath? fenced.* scheme port',
  'http.services.loadbalancer.healthcheck':
    'scheme mode path method status# port# interval unhealthyinterval timeout hostname followredirects? headers.*',
  'http.services.loadbalancer.passivehealthcheck': 'failurewindow maxfailedattempts#',
  'http.services.loadbalancer.responseforwarding': 'flushinterval',
  'http.middlewares.addprefix': 'prefix',
  'http.middlewares.stripprefix': 'prefixes forceslash?',
  'http.middlewares.stripprefixregex': 'regex',
  'http.middlewares.replacepath': 'path',
  'http.middlewares.replacepathregex': 'regex replacement',
  'http.middlewares.chain': 'middlewares',
  'http.middlewares.ipwhitelist': 'sourcerange ipstrategy',
  'http.middlewares.ipwhitelist.ipstrategy': 'depth# excludedips ipv6subnet#',
  'http.middlewares.ipallowlist': 'sourcerange ipstrategy rejectstatuscode#',
  'http.middlewares.ipallowlist.ipstrategy': 'depth# excludedips ipv6subnet#',
  'http.middlewares.headers': `
    customrequestheaders.* customresponseheaders.* accesscontrolallowcredentials? accesscontrolallowheaders
    accesscontrolallowmethods accesscontrolalloworiginlist accesscontrolalloworiginlistregex
    accesscontrolexposeheaders accesscontrolmaxage addvaryheader? allowedhosts hostsproxyheaders sslproxyheaders.*
    stsseconds stsincludesubdomains? stspreload? forcestsheader? framedeny? customframeoptionsvalue
    contenttypenosniff? browserxssfilter? custombrowserxssvalue contentsecuritypolicy
    contentsecuritypolicyreportonly publickey referrerpolicy permissionspolicy isdevelopment? featurepolicy
    sslredirect? ssltemporaryredirect? sslhost sslforcehost?`,
  'http.middlewares.encodedcharacters': `
    allowencodedslash? allowencodedbackslash? allowencodednullcharacter? allowencodedsemicolon? allowencodedpercent?
    allowencodedquestionmark? allowencodedhash?`,
  'http.middlewares.errors': 'status statusrewrites.* service query errorrequestheaders nginxheaders.*',
  'http.middlewares.ratelimit': 'average period burst',
  'http.middlewares.ratelimit.sourcecriterion.ipstrategy': 'depth# excludedips ipv6subnet#',
  'http.middlewares.ratelimit.sourcecriterion': 'requestheadername requesthost?',
  'http.middlewares.ratelimit.redis':
    'endpoints username password db# poolsize# minidleconns# maxactiveconns# readtimeout writetimeout dialtimeout',
  'http.middlewares.ratelimit.redis.tls': 'ca cert key insecureskipverify?',
  'http.middlewares.redirectregex': 'regex replacement permanent? statuscode.*',
  'http.middlewares.redirectscheme': 'scheme port permanent? forcepermanentredirect.*',
  'http.middlewares.basicauth': 'users usersfile realm removeheader? headerfield',
  'http.middlewares.digestauth': 'users usersfile removeheader? realm headerfield',
  'http.middlewares.forwardauth': `
    address trustforwardheader? authresponseheaders authresponseheadersregex authrequestheaders maxresponsebodysize
    addauthcookiestoresponse headerfield forwardbody? maxbodysize preservelocationheader? preserverequestmethod?
    authsigninurl`,
  'http.middlewares.forwardauth.tls': 'ca cert key insecureskipverify? caoptional?',
  'http.middlewares.inflightreq': 'amount',
  'http.middlewares.inflightreq.sourcecriterion.ipstrategy': 'depth# excludedips ipv6subnet#',
  'http.middlewares.inflightreq.sourcecriterion': 'requestheadername requesthost?',
  'http.middlewares.buffering': `
    maxrequestbodybytes memrequestbodybytes maxresponsebodybytes memresponsebodybytes retryexpression
    disablerequestbuffer.* disableresponsebuffer.*`,
  'http.middlewares.circuitbreaker': 'expression checkperiod fallbackduration recoveryduration responsecode#',
  'http.middlewares': `
    compress contenttype plugin.* requestheadermodifier.* responseheadermodifier.* requestredirect.* urlrewrite.*
    authtlspasscertificatetoupstream.* snippet.* rewritetarget.* upstreamvhost.*`,
  'http.middlewares.compress':
    'excludedcontenttypes includedcontenttypes minresponsebodybytes# encodings defaultencoding',
  'http.middlewares.passtlsclientcert': 'pem?',
  'http.middlewares.passtlsclientcert.info': 'notafter? notbefore? sans? serialnumber?',
  'http.middlewares.passtlsclientcert.info.subject':
    'country? province? locality? organization? organizationalunit? commonname? serialnumber? domaincomponent?',
  'http.middlewares.passtlsclientcert.info.issuer':
    'country? province? locality? organization? commonname? serialnumber? domaincomponent?',
  'http.middlewares.retry': `
    attempts# timeout initialinterval maxrequestbodybytes status disableretryonnetworkerror?
    retrynonidempotentmethod?`,
  'http.middlewares.contenttype': 'autodetect?',
  'http.middlewares.grpcweb': 'alloworigins',
  'tcp.routers': 'entrypoints middlewares service rule rulesyntax priority# tls',
  'tcp.routers.tls': 'passthrough? options certresolver',
  'tcp.routers.tls.domains': 'main sans',
  'tcp.services.loadbalancer.server': 'address.* port tls?',
  'tcp.services.loadbalancer': 'serverstransport proxyprotocol terminationdelay# healthcheck',
  'tcp.services.loadbalancer.proxyprotocol': 'version#',
  'tcp.services.loadbalancer.healthcheck': 'port# send expect interval unhealthyinterval timeout',
  'tcp.services': 'weighted.*',
  'tcp.middlewares.inflightconn': 'amount',
  'tcp.middlewares.ipwhitelist': 'sourcerange',
  'tcp.middlewares.ipallowlist': 'sourcerange',
  'udp.routers': 'entrypoints service',
  'udp.services.loadbalancer.server': 'address.* port',
  'udp.services': 'weighted.*',
}

const typesByMark: Record<string, OptionType> = { '?': 'boolean', '#': 'integer', '.*': 'map' }

/** By keys such as `http.routers.tls.certresolver`. */
export const traefikOptions: ReadonlyMap<string, OptionType> = new Map(
  Object.entries(optionsByParent).flatMap(([parent, options]) =>
    [...options.matchAll(/(\w+)(\S*)/g)].map(([, name, mark = '']) => [
      `${parent}.${name}`,
      typesByMark[mark] ?? 'other',
    ]),
  ),
)
