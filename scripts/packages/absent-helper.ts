/** Replaces `registrator files` in the npm package. The plugin runs that internal command only in the registrator's image. */
export function runFilesCommand(): void {
  console.error('registrator: the command files is internal, and runs only in the image rollcall/registrator')
  process.exit(2)
}
