const path = require('node:path');
const { getDefaultConfig, mergeConfig } = require('@react-native/metro-config');

module.exports = mergeConfig(getDefaultConfig(__dirname), {
  resolver: { useWatchman: false },
  // The whole of InitializeCore needs a renderer. engine.cjs runs its parts for globals and the network.
  serializer: { getModulesRunBeforeMainModule: () => [] },
  transformer: { getTransformOptions: async () => ({ transform: { inlineRequires: true } }) },
  cacheStores: ({ FileStore }) => [new FileStore({ root: path.join(__dirname, 'node_modules/.cache/metro') })],
  maxWorkers: 2,
});
