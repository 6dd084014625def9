/** Exits with status 0 only if this Node can run the installer. The type annotation fails in a Node that was built without TypeScript. */
const major: number = Number.parseInt(process.versions.node, 10)
process.exitCode = major >= 26 ? 0 : 1
