/**
 * Completes the inputs of the tests. `scripts/test/inputs.ts` finds most inputs itself, from imports and from the paths that files name.
 * A missing input hides a failing test, and a needless input only costs time. If in doubt, add the input.
 *
 * Patterns are as in `tiers.ts`. As inputs, they match neither test files nor snapshots.
 */

/** Inputs of every test, with the modules that they import: the packages, and the code that runs the tests. */
export const commonInputs: readonly string[] = [
  '{package-lock.json,package.json,*/package.json,compose/deploy/package.json,.npmrc,tsconfig.json}',
  'scripts/{node.sh,test.sh,test/*.sh,test/*.cjs}',
  'test/{setup,file-hooks}.ts',
]

/**
 * A user is a pattern of files, or `MODULE#NAME` for the files that import that name from the module.
 * The input `**` is the whole repository, including the test files.
 */
export type InputRow = readonly [user: string, ...inputs: string[]]

const sources = '{registry,registrator,compose/deploy,distributed_*}/src/**'
const images = [
  sources,
  'registry/bin/*',
  'compose/{Dockerfile,image/**,redis/**}',
  '.dockerignore',
  'scripts/images.sh',
]
const hostFiles = [
  'scripts/{join,upgrade,leave,host-dns}.sh',
  'scripts/{host,installer}/**',
  'compose/{*.yml,.env.example,entry-hooks/*}',
]

/** What files use without naming it in one string. Every matching row counts. */
export const inputRows: readonly InputRow[] = [
  // Tests that search the repository.
  ['test/{architecture/*.test.ts,released/surface.ts}', '**'],
  ['test/architecture/source.ts#allFiles', '**'],
  ['test/architecture/source.ts#sourceFiles', sources],
  ['test/scripts/{plan,inputs,resumed-run,test-runner}.test.ts', '**'],
  ['test/manual/pages.ts', 'README.md', 'docs/*.md', 'docs/{tutorials,guides,concepts,reference}/*'],

  // Programs that are bundled.
  ['registry/test/processes/program.ts', 'registry/src/cli/main.ts'],
  ['registry/bin/registry', 'registry/src/cli/main.ts'],
  ['registry/test/processes/program.ts#registratorProgram', 'registrator/src/main.ts', 'compose/deploy/src/helper/**'],
  ['registry/src/daemon/web-page/build-assets.ts', 'registry/src/web/{browser,style}/**'],
  ['scripts/packages/parts.ts', 'scripts/packages/part-loader.ts'],
  ['scripts/{bundle,packages/{npm-package,executable,debian-package}}.ts', sources],
  ['scripts/packages/{executable,debian-package}.ts', 'scripts/packages/**', 'LICENSE'],
  ['scripts/packages/npm-package.ts', 'scripts/packages/{package-loader.ts,bin/*}', 'LICENSE'],
  ['test/packages/npm-package.test.ts', '.git{attributes,ignore}'],

  // Hosts run the images and the scripts.
  ['test/docker/*/*.test.ts', 'test/docker/hosts.ts', ...images, ...hostFiles],
  ['test/docker/long/build.test.ts', '.git{attributes,ignore}'],
  ['{test/scripts/*.test.ts,scripts/{host/files.txt,join.sh,upgrade.sh,leave.sh}}', ...hostFiles],
  ['test/scripts/installer-process.ts', 'scripts/installer/**'],
  ['scripts/{join,upgrade}.sh', 'scripts/images.sh'],
  ['scripts/host/*.sh', 'compose/{*.yml,.env.example}'],
  [
    'scripts/installer/lib/scripts.ts',
    'scripts/host/{cluster.ts,probes.ts,{examine-host,local-engine,prepare-host,requirements,write-file}.sh}',
  ],
]

/**
 * References that the search finds, but that do not matter to the user. Rows of `inputRows` still count.
 * To leave out an import, name the module without a pattern.
 */
export const falseReferences: readonly (readonly [user: string, input: string])[] = [
  // Tests treat the hash of the sources as an arbitrary text.
  ['scripts/source-hash.sh', '**'],
  // The module can bundle every program. The rows above name the programs that each user runs.
  ['scripts/packages/bundling.ts', '**/main.ts'],
  ['scripts/packages/bundling.ts', 'compose/deploy/src/helper/perl/sources.ts'],
  ['scripts/packages/bundling.ts', 'scripts/installer/lib/scripts.ts'],
  // Its paths are those of the parts that it writes.
  ['scripts/packages/parts.ts', 'scripts/packages/**'],
  // Only `registrator files` loads the plugin's helper, and the plugin runs that command in an image.
  ['registrator/src/main.ts', 'compose/deploy/src/helper/files-command.ts'],
  // The installer names files in its messages. The rows above name the files that it uses.
  ['scripts/installer/**', '{scripts/{*.sh,host/**},compose/**,docs/**}'],
  ['scripts/host/{examine-host,requirements}.sh', '**'],
  // These programs run in a container, and name scripts only in their messages.
  ['scripts/host/*.ts', 'scripts/*.sh'],
  // The module imports only the path of the repository.
  ['test/docker/docker-daemon.ts', 'test/docker/hosts.ts'],
  // Only `sourceFiles` reads these directories.
  ['test/architecture/source.ts', '**'],
  // Tests run the script with --images, or with stand-ins for the other scripts.
  ['scripts/release.sh', 'scripts/{packages,test}/**'],
  // A message says how to repeat a seed.
  ['test/docker/sequences/comparison.ts', 'scripts/soak.sh'],
  // Messages name the runner. Its own tests name its modules, or have a row above.
  ['{scripts/test.sh,test/{tiers,inputs}.ts}', '**'],
]

/** A file that names `compose` or `scripts` as a whole does not use these directories, unless it names them too. */
export const separateFolders = '{compose/deploy,scripts/{bench,packages,reference,soak,test,tools}}'

/** Files that may have no test, except for the tests that search the repository. They still count for a test that refers to them. */
export const unreadFiles: readonly string[] = [
  '{*.md,docs/**,**/README.md,LICENSE,.ci/*,.github/**,.git*,.mocharc.json,biome.json}',
  'scripts/{bench/**,soak/**,tools/**,soak.sh}',
]
