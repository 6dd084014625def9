/** The options of a bridge that keep a network from spanning hosts. Pure. */

const isolatingOptions = {
  'com.docker.network.bridge.enable_icc': /^(0|f|false)$/i,
  'com.docker.network.bridge.inhibit_ipv4': /^(1|t|true)$/i,
  'com.docker.network.bridge.gateway_mode_ipv4': /^isolated$/,
}

/** The option that separates a bridge's containers, or that leaves the bridge without the address through which hosts route. */
export const isolatingOptionOf = (options: Record<string, unknown> | null | undefined): string | undefined =>
  Object.entries(isolatingOptions).find(([name, pattern]) => pattern.test(`${options?.[name]}`))?.[0]
