export * from '../../registry/src/client/node/client-library.js'
