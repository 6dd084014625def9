import type { LaterRule } from './later-answers.ts'

export const operatorRules: readonly LaterRule[] = [
  // Nodes are in the answers of many endpoints.
  [/^\/v1\//, /,\s*"consul-version": ?"1\.14\.11"/g, ''],
  [/^\/v1\//, /(?<="(?:[Vv]ersion|build)": ?")1\.14\.11(?=:?")/g, '1.8.7'],
  [/^\/v1\/agent\/self/, /"PrimaryDatacenter":"[^"]*",(?="NodeName")|,"BuildDate":"[^"]*"|,"GRPCTLSPort":-1/g, ''],
  [/^\/v1\/agent\/join\//, /(?<=Failed to join \S+):\d+(?=: dial )/g, ''],
  [/^\/v1\/operator\/raft\/configuration/, /,"LastIndex":\d+/g, ''],
]
