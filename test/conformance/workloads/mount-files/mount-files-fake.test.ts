import { FakeMountFiles } from '../../../../agent/workloads/runtime/mount-files-fake.ts';
import { mountFilesSuite } from './mount-files.suite.ts';

mountFilesSuite('fake', async () => {
  const files = new FakeMountFiles();
  return { files, read: (path) => files.read(path), tamper: (path) => files.files.set(path, Buffer.from('hacked')) };
});
