export * from '../../registry/src/cli/client-library.js'
