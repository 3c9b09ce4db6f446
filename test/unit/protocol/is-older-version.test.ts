import { expect, it } from 'vitest';
import { isOlderVersion } from '../../../protocol/fleet/is-older-version.ts';

it('orders versions as Semantic Versioning does', () => {
  const prereleases = ['alpha', 'alpha.1', 'alpha.beta', 'beta', 'beta.2', 'beta.11', 'rc.1'];
  const versions = ['0.2.0', '0.10.0', ...prereleases.map((name) => `1.0.0-${name}`), '1.0.0+a-b', '1.0.1'];
  for (const [index, version] of versions.entries())
    expect(versions.filter((other) => isOlderVersion(other, version))).toEqual(versions.slice(0, index));
});
