import { FakeStore } from '../../../../agent/foundation/mesh/store-fake.ts';
import { storeSuite } from './store.suite.ts';

storeSuite('FakeStore', async () => {
  const store = new FakeStore();
  return { store, dispose: () => store.close() };
});
