import { expect, it } from 'vitest';
import { copiesOfConfig } from '../../../../agent/images/registry/core/copied-paths.ts';

const rootfs = { diff_ids: ['a', 'b', 'c'].map((digit) => `sha256:${digit.repeat(64)}`) };
const copiesOf = (...history: unknown[]) => copiesOfConfig({ rootfs, history });

it('reads the copies of BuildKit, relative to the working directory', () => {
  expect(
    copiesOf(
      { created_by: 'ADD rootfs.tar / # buildkit' },
      { created_by: 'WORKDIR /app', empty_layer: true },
      { created_by: 'RUN /bin/sh -c make # buildkit' },
      { created_by: 'COPY --chown=1:1 src ./lib/ # buildkit' },
    ),
  ).toEqual([{ path: '/app/lib', id: 'cccccccc' }]);
});

it('reads the copies of the classic builder', () => {
  expect(copiesOf({ created_by: '/bin/sh -c #(nop) COPY file:0123456789ab in /www/v ' })).toEqual([
    { path: '/www/v', id: '01234567' },
  ]);
});

it('ignores what is malformed or too long', () => {
  expect(copiesOf(null, { created_by: 7 }, { created_by: `COPY a /${'a'.repeat(200)}` })).toBeUndefined();
  expect(copiesOfConfig({ rootfs: {}, history: 'COPY a /a' })).toBeUndefined();
});
