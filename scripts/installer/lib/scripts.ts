/** The texts of the programs that run on other hosts and in containers. A bundle has the texts in place of this module. */
import { readFileSync } from 'node:fs'

const read = (name: string): string => readFileSync(new URL(`../../host/${name}`, import.meta.url), 'utf8')

export const hostTexts = {
  cluster: read('cluster.ts'),
  examine: read('examine-host.sh'),
  firewall: read('firewall.sh'),
  localEngine: read('local-engine.sh'),
  prepare: read('apt.sh') + read('prepare-host.sh'),
  probes: read('probes.ts'),
  requirements: read('requirements.sh'),
  writeFile: read('write-file.sh'),
}
