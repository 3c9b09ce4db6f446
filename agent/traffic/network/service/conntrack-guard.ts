import { readFileSync } from 'node:fs';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { renderBlock, teamOfFlow, teamsOverShare } from '../core/conntrack-shares.ts';
import type { NetworkState } from '../core/network-state.ts';
import { loadTable } from './kernel.ts';
import { readLines } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

const CHECK_MS = 1_000;
/** Listing a large table takes seconds of CPU time. */
const LIST_AGAIN_MS = 6_000;
/** The table is not divided until it is this full. */
const NEARLY_FULL = 0.8;
/** The table's use moves around that mark while a team is blocked, and the warning should not follow it. */
const WARNING_MS = 120_000;

/** Keeps one team from filling the kernel's connection tracking table, which would make the host drop everyone's new connections. */
export class ConntrackGuard {
  readonly #clock: Clock;
  readonly #failures: TaskFailures;
  readonly #state: () => NetworkState | undefined;
  #warning: { readonly message: Message; readonly untilMs: number } | undefined;

  constructor(clock: Clock, failures: TaskFailures, state: () => NetworkState | undefined) {
    this.#clock = clock;
    this.#failures = failures;
    this.#state = state;
  }

  get warning(): Message | undefined {
    return this.#warning && this.#clock.monotonicMs() < this.#warning.untilMs ? this.#warning.message : undefined;
  }

  async check(): Promise<Result> {
    const capacity = readSetting('max');
    if (capacity === 0 || readSetting('count') < capacity * NEARLY_FULL) return { requeueAfterMs: CHECK_MS };
    const [team] = (await this.#failures.attempt('dividing the conntrack table', () => this.#block(capacity))) ?? [];
    const message = team === undefined ? msg('dataplane.conntrack-full') : msg('dataplane.conntrack-share', { team });
    this.#warning = { message, untilMs: this.#clock.monotonicMs() + WARNING_MS };
    return { requeueAfterMs: LIST_AGAIN_MS };
  }

  /** Blocks the teams that are over their share, and returns them. */
  async #block(capacity: number): Promise<string[]> {
    const teams = this.#state()?.dnsTeams;
    if (teams === undefined) return [];
    const flows = new Map<string, number>();
    let count = 0;
    await readLines('conntrack', ['-L'], (line) => {
      count += 1;
      const team = teamOfFlow(line, teams);
      if (team !== undefined) flows.set(team, (flows.get(team) ?? 0) + 1);
    });
    const blocked = teamsOverShare(flows, count, capacity);
    if (blocked.length > 0) await loadTable({ script: renderBlock(blocked, teams) });
    return blocked;
  }
}

/** Returns 0 until the kernel has loaded its conntrack module. */
function readSetting(name: 'count' | 'max'): number {
  try {
    return Number(readFileSync(`/proc/sys/net/netfilter/nf_conntrack_${name}`, 'utf8'));
  } catch {
    return 0;
  }
}
