import { Check } from 'typebox/value';
import { describe, expect, it } from 'vitest';
import { commandTable } from '../../../../agent/daemon/modules.ts';
import { CommandService } from '../../../../agent/foundation/catalog/command-service.ts';
import type { KeyPrefix } from '../../../../agent/foundation/catalog/core/record-kind.ts';
import { retrySlotRecords } from '../../../../agent/foundation/catalog/records.ts';
import { CommandRequest } from '../../../../agent/foundation/catalog/request.ts';
import { Steward } from '../../../../agent/foundation/catalog/steward.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { decodeJson, encodeJson } from '../../../../agent/foundation/mesh/codec/json.ts';
import { HISTORY_PREFIX } from '../../../../agent/foundation/mesh/core/records/keys.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { callsOver } from '../../../framework/calls-over.ts';
import { CatalogMember } from '../../../framework/catalog-member.ts';

const described = (description: string, stack = 'team'): Command => ({ kind: 'stack.put', stack, description });

function stewardOn({ catalog, clock }: CatalogMember): Steward {
  return new Steward({
    commandTable,
    catalog,
    clock,
    isReady: () => true,
    replicator: { commit: (all) => catalog.commit(all), commitLocally: (all) => catalog.commit(all) },
  });
}

/** Creates a member that forwards commands to stewards. The stewards share no state except what it sends them. */
function world() {
  const clock = new FakeClock();
  const [asker, first, second] = ['asker', 'first', 'second'].map((name) => new CatalogMember(name, clock)) as [
    CatalogMember,
    CatalogMember,
    CatalogMember,
  ];
  const state = { steward: first, isResponseLost: false, losesAll: false };
  const sent: CommandRequest[] = [];
  const deliver = (request: CommandRequest) => stewardOn(state.steward).execute(request, { isForwarded: true });
  const call = async (_to: string, _method: string, body: Uint8Array): Promise<Uint8Array> => {
    const request = decodeJson<CommandRequest>(body, (value) => Check(CommandRequest, value), 'command');
    sent.push(request);
    const outcome = await deliver(request);
    if (!state.isResponseLost) return encodeJson(outcome);
    state.isResponseLost = state.losesAll;
    throw new ShoalError('timeout', verbatim('No response.'));
  };
  const alive = [asker.hostId, first.hostId];
  const service = new CommandService({
    commandTable,
    calls: callsOver({ hostId: asker.hostId, call }),
    isCutOff: () => false,
    isOutdated: () => false,
    view: { aliveIds: () => alive, stewardOf: () => state.steward.hostId },
    catalog: asker.catalog,
    steward: stewardOn(asker),
    clock,
  });
  const run = (command: Command) =>
    service.run(command, { actor: { id: 'admin', role: 'admin' }, signal: new AbortController().signal });
  const responses = () => asker.catalog.list(retrySlotRecords.prefix()).length;
  return { asker, first, second, clock, state, sent, alive, deliver, run, responses };
}

describe('requests without an Idempotency-Key', () => {
  it('reuse one stored response when they are sequential, whichever steward decides them', async () => {
    const { run, responses, state, asker, first, second } = world();
    for (let count = 0; count < 20; count++) {
      state.steward = count % 2 === 0 ? first : second;
      await run(described('ours', `team-${count}`));
    }
    expect(responses()).toBe(1);
    expect(asker.catalog.list(HISTORY_PREFIX as KeyPrefix<unknown>)).toEqual([]);
  });

  it('are each decided, even if they are identical', async () => {
    const { run } = world();
    await run(described('ours'));
    expect(await run(described('ours'))).toMatchObject({ replayed: false, isNew: false });
  });

  it('each get their own slot while they run concurrently', async () => {
    const { run, responses } = world();
    for (const round of ['a', 'b']) await Promise.all([1, 2, 3].map((n) => run(described(round, `team-${n}`))));
    expect(responses()).toBe(3);
  });

  it.each(['again', 'through another member'])(
    'are not executed twice when one is sent %s and a duplicate arrives late',
    async (how) => {
      const { run, state, sent, alive, deliver, clock, first, second } = world();
      if (how !== 'again') alive.push(second.hostId);
      state.isResponseLost = true;
      const retried = run(described('earlier'));
      await clock.advance(1_000);
      expect(await retried).toMatchObject({ replayed: true });
      await run(described('later'));
      for (const copy of sent.slice(0, 2)) expect((await deliver(copy)).result.replayed).toBe(true);
      expect(first.catalog.get(stackRecords.key('team'))?.value).toMatchObject({ description: 'later' });
    },
  );

  it('do not reuse a slot that a steward with a fast clock may have expired', async () => {
    const { run, sent, clock } = world();
    await run(described('earlier'));
    await clock.advance(limits.retryMs - limits.clockAheadMs);
    await run(described('later'));
    expect(sent[1]?.known.filter(({ key }) => retrySlotRecords.owns(key))).toEqual([]);
  });
});

it('reports an unknown outcome if the steward stores a change but its responses are lost', async () => {
  const { run, state, clock, first } = world();
  Object.assign(state, { isResponseLost: true, losesAll: true });
  const failure = run(described('ours')).catch((error: unknown) => error);
  await clock.advance(15_000);
  expect(await failure).toMatchObject({ code: 'not-replicated', message: expect.stringMatching(/outcome is unknown/) });
  expect(first.catalog.get(stackRecords.key('team'))).toBeDefined();
});
