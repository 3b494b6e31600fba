// The store of events with more seeds.

process.env.MADANG_STORE_SEEDS ??= '2,3,4,5,6,7,8,9';
await import('../store.test.mjs');
