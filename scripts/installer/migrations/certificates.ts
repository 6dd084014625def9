/** Releases up to 0.7.0 stored the certificates of any ACME server in the default file. The account in that file names the server. */
import { certificateFile } from '../lib/certificate-file.ts'
import { command, docker } from '../lib/command.ts'

/** Moves the default file in Traefik's volume to the file of its server. */
export function separateCertificates(volume: string): void {
  const inVolume = docker`run --rm --network none --user 0 --no-healthcheck -v ${volume}:/acme --entrypoint env rollcall/registrator`
  const defaultFile = certificateFile('')
  const account = command`${inVolume} grep -o '"uri": *"[^"]*"' ${defaultFile}`.text().split('"')[3] ?? ''
  const file = certificateFile(account)
  if (file !== defaultFile) command`${inVolume} mv --backup ${defaultFile} ${file}`.must()
}
