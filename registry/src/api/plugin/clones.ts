/** How the hosts recognize a project that `docker rollcall clone` has started from a backup. */

/** Marks the containers, volumes and network that the command creates. The value is the name of the clone. */
export const cloneLabel = 'rollcall.clone'
