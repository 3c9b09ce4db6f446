import { describe, expect, it } from 'vitest';
import { MergedView } from '../../../../agent/foundation/mesh/core/merged-view.ts';
import type { HostId } from '../../../../protocol/ids.ts';

const [A, B] = ['a', 'b'] as HostId[] as [HostId, HostId];
/** Takes records as `NAME@STAMP`. */
const entries = (texts: readonly string[]) =>
  texts.map((text) => ({ key: `catalog/${text.split('@')[0]}`, stamp: text.split('@')[1] ?? '', value: text }));

function setUp() {
  const view = new MergedView();
  return {
    view,
    send: (from: HostId, changed: string[], removed: string[] = []) =>
      view.apply(from, { changed: entries(changed), removed: entries(removed) }),
    held: () => [...view.held.values()].map(({ value }) => value).sort(),
  };
}

describe("a worker's merged view", () => {
  it('never goes back to an older version', () => {
    const { view, send, held } = setUp();
    send(A, ['app@2']);
    send(B, ['app@1']);
    view.end(A);
    view.prune();
    expect(held()).toEqual(['app@2']);
  });

  it('erases a record once no uplink needs it', () => {
    const { send, held } = setUp();
    for (const uplink of [A, B]) send(uplink, ['secret@1']);
    send(A, [], ['secret@1']);
    expect(held()).toEqual(['secret@1']);
    expect(send(B, [], ['secret@1'])).toEqual(['catalog/secret']);
    expect(held()).toEqual([]);
  });

  it('erases a deleted record at once, and does not take it back from an uplink that is behind', () => {
    const { send, held } = setUp();
    send(A, ['secret@1']);
    send(A, [], ['secret@2']);
    send(B, ['secret@1']);
    expect(held()).toEqual([]);
    send(B, ['secret@3']);
    expect(held()).toEqual(['secret@3']);
  });

  it('is not emptied by an uplink that lacks an assignment, until that uplink is known to be up to date', () => {
    const { view, send, held } = setUp();
    send(A, ['new-assignment@5', 'secret@1']);
    send(B, ['old-assignment@1', 'secret@1']);
    view.end(A);
    send(B, [], ['old-assignment@2', 'secret@1']);
    expect(held()).toEqual(['new-assignment@5', 'secret@1']);
    view.prune();
    expect(held()).toEqual([]);
  });
});
