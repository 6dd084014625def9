/** What `docker rollcall host remove` and the helper of another host agree on. Pure. */

/** The directory among the repositories of a host that has the copy of a repository until that copy is renamed or merged. */
export const copiedRepository = '.copy'
