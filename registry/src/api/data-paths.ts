/** Which paths of a host hold no data of a service. Placement, moves and the diagnosis of projects all use this table. */

/** Containers mount these paths to reach the host. Some distributions mount external disks below /run. */
const systemPaths = [
  /^\/(etc|usr\/src|var\/lib\/docker(\/containers|\/volumes)?)?$/,
  /^\/(dev|proc|sys|(var\/)?run(?!\/(media|mount|mnt)\/)|(usr\/)?lib\/modules|usr\/share\/zoneinfo|tmp\/\.X11-unix)(\/|$)/,
  /^\/etc\/(localtime|timezone|hosts|hostname|resolv\.conf|machine-id|os-release|passwd|group)$/,
  /\.sock(et)?$/,
]

/** Whether a mount of this path of the host is never data, even if it is writable. */
export const isNeverData = (path: string): boolean => systemPaths.some((pattern) => pattern.test(path))

/** Where a host keeps the writable mounts of a project's directory, unless the project was adopted there. */
export const defaultDataDirectory = (project: string): string => `/var/lib/rollcall-projects/${project}/files`
