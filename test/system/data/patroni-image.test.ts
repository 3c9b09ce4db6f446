import { expect, it, onTestFinished } from 'vitest';
import { dockerfileOf } from '../../../agent/data/databases/ha/scripts.ts';
import { LocalServer } from './local-server.ts';

/** Runs the RUN instruction of the replicas' image with an apt that has these versions. Returns the calls of apt. */
function build(patroni: string, etcd: string): string {
  const image = new LocalServer('postgres');
  onTestFinished(() => image.stop());
  for (const program of ['apt-mark', 'apt-get', 'rm']) image.addProgram(program, `echo ${program} "$@"`);
  image.addProgram('dpkg-query', `[ "$2" = patroni ] && echo ${patroni} || echo ${etcd}`);
  return image.runCommand(JSON.parse(dockerfileOf('postgres').replace(/.*^RUN /ms, '')));
}

it('holds the C library before it installs Patroni and etcd', () => {
  expect(build('3.0.2-1', '3.4.23-4')).toMatch(
    /^apt-mark hold .*\blibc6\b.*apt-get install .* patroni .* etcd-server/s,
  );
});

it.each([
  ['2.0.2-1', '3.4.23-4', 'needs Patroni 3'],
  ['3.0.2-1', '3.3.25-6', 'needs etcd 3.4'],
])('refuses Patroni %s with etcd %s', (patroni, etcd, reason) => {
  expect(() => build(patroni, etcd)).toThrow(reason);
});
