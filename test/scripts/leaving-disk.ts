/** The volumes and /var/lib/rollcall-projects of a host that leaves, as real files, with a stand-in for the docker commands that reach them. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

const secretFiles = [
  'rollcall_registry-data/raft/log',
  'rollcall_registry-data/security/tokens/agent',
  'rollcall_registry-data/.hidden',
  'rollcall_registrator-credentials/token',
  'rollcall_client-credentials/token',
  'rollcall_traefik-acme/acme.json',
  'projects/.recovery/plans/shop.json',
  'projects/.recovery/failovers/shop.db.json',
  'projects/.recovery/jobs/shop.report.json',
  'projects/.recovery/ssh/0a1b',
  'projects/.recovery/upload-key',
  'projects/.recovery/of a later release',
]
const dataFiles = [
  'rollcall_mine/file',
  'projects/shop/files/uploads/photo',
  'projects/.revisions/shop/services/0a1b.json',
  'projects/.recovery/mirrors/.rollcall-mirror-0a1b/file',
  'projects/.recovery/mirror-old-data/shop.json',
  'projects/.recovery/retention/shop.json',
]

export class LeavingDisk {
  /** Has a directory for each volume, and `projects`. */
  readonly root: string

  constructor(root: string) {
    this.root = root
    mkdirSync(root, { recursive: true })
  }

  /** Each secret contains SECRET, and each of the user's files DATA. The backup settings have version 7 of cluster c1. */
  fill(): void {
    for (const path of secretFiles) this.write(path, 'SECRET')
    for (const path of dataFiles) this.write(path, 'DATA')
    this.write('projects/.recovery/settings.json', '{"cluster":"c1","version":7,"password":"SECRET","targets":[]}')
    this.write('rollcall_registry-data/node.json', '{"left": false}')
  }

  write(path: string, content: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true })
    writeFileSync(join(this.root, path), content)
  }

  filesWith(text: string): string[] {
    return readdirSync(this.root, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .filter((path) => readFileSync(path, 'utf8').includes(text))
      .map((path) => relative(this.root, path))
      .sort()
  }

  /** Cases for `case "$*" in`. A container's program runs in the directory of its mount. @param departure what a leaving agent saves */
  dockerCases(departure: 'confirmed' | 'unconfirmed'): string {
    const nodeFile = `${this.root}/rollcall_registry-data/node.json`
    return `
      "update --restart=no"*) echo '{"left": true, "removalConfirmed": ${departure === 'confirmed'}}' >${nodeFile} ;;
      cp*node.json*) cat ${nodeFile} ;;
      "volume inspect"*) [[ -d ${this.root}/$3 ]] ;;
      "volume rm"*) cd ${this.root} && rm -r "\${@:3}" ;;
      "volume ls --filter label=com.docker.compose.project="*) ls ${this.root} | sed -n 's/^rollcall_\\(.*\\)/& \\1/p' ;;
      run*:/work*)
        while [[ $1 != -v ]]; do shift; done
        mount=\${2%:/work}
        while [[ $1 != rollcall/registry ]]; do shift; done
        cd ${this.root}/\${mount#/var/lib/rollcall-} 2>/dev/null || exit 0
        exec "\${@:2}" ;;`
  }
}
