/** Release 0.6.0 wrote the file with the table of peers without `Format`. The other fields are those of format 1. Pure. */
export const migratePeerFile = (stored: object): Record<string, unknown> => ({ Format: 1, ...stored })
