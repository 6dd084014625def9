/** Our version, and that of the Consul whose API we speak, which clients check. */
export const rollcallVersion = '0.10.0'
export const consulVersion = '1.14.11'
