/** Today's `rollcall/client`. Recordings import it from here, so they do not depend on the location of its source. */
export * from '../../registry/src/client/node/client-library.ts'
