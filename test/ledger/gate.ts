// The gate of a release. The first `scripts/test --all` for a version makes the last commit its *candidate*. The gate is passed when:
//
// - Each file of the ledger has passed since the candidate, and nothing in its area has changed since that pass.
// - 300 new seeds have been played. Each one that has failed passes now, and its scenario is among the regressions.
// - Each planted fault has been caught since the candidate.
// - `.ci/run` has passed, and only results have changed since.

import { KINDS, type Results } from '../planted/planted-faults.ts';
import { canBreak } from './can-break.ts';
import type { Entry, Ledger } from './ledger.ts';
import type { ChangesSince } from './overdue.ts';

export const GATE_PATH = 'test/ledger/gate.json';
export const SEEDS = 300;

/** The files that the gate itself writes. */
const RESULTS =
  /^(test\/(ledger\/\w+\.json|planted\/results\.json)|CHANGELOG\.md|docs\/testing\.md)$|\/released-[a-z]+\//;

/** The new seeds of the mixed simulation, which are `played` numbers from `first` on. The totals are those of their first runs. */
interface Seeds {
  readonly first: number;
  readonly played: number;
  readonly failed: readonly number[];
  readonly fixed: readonly number[];
  readonly seconds: number;
  /** The time on the hosts' clocks. */
  readonly virtualMinutes: number;
  readonly requests: number;
  readonly faults: number;
}

/** What gate.json holds. The results of the files and of the planted faults are in their own files. */
export interface Gate {
  readonly version: string;
  readonly candidate: string;
  readonly seeds: Seeds;
  readonly ci: Entry;
}

export interface History {
  readonly commit: string;
  readonly changesSince: ChangesSince;
  isSince(base: string, commit: string): boolean;
}

/** `changed`: it has passed since the candidate, but must run again. */
export type State = 'passed' | 'failed' | 'new' | 'changed';

function stateOf({ passed, failed }: Entry, gate: Gate, history: History, breaks: (path: string) => boolean): State {
  if (failed !== undefined && history.isSince(gate.candidate, failed.commit)) return 'failed';
  if (passed === undefined || !history.isSince(gate.candidate, passed.commit)) return 'new';
  return history.changesSince(passed.commit)?.some(breaks) === false ? 'passed' : 'changed';
}

export const stateOfFile = (file: string, ledger: Ledger, gate: Gate, history: History): State =>
  stateOf(ledger[file] ?? {}, gate, history, (path) => canBreak(path, file));

export const stateOfCi = (gate: Gate, history: History): State =>
  stateOf(gate.ci, gate, history, (path) => !RESULTS.test(path));

export function stateOfFault(name: string, results: Results, gate: Gate, history: History): State {
  const since = KINDS.flatMap((kind) => results[name]?.[kind] ?? []).filter(({ commit }) =>
    history.isSince(gate.candidate, commit),
  );
  if (since.some(({ caughtBy }) => caughtBy !== undefined)) return 'passed';
  return since.length > 0 ? 'failed' : 'new';
}

/** The parts of the gate that have a row of their own in its table. Other files count for their level. */
const NAMED_PARTS = {
  'day one': /\/day-one\./,
  'week two': /\/week-two\./,
  'the bad week': /\/bad-week\./,
  'the quiet year': /\/quiet-year\//,
  'the partition matrix': /\/partitions\/long/,
};

export interface Row {
  readonly part: string;
  readonly passed: number;
  readonly failed: number;
  readonly due: number;
  /** How long the runs that count have taken. */
  readonly minutes?: number;
}

function rowOf(part: string, states: readonly State[], seconds?: number): Row {
  const count = (...wanted: State[]) => states.filter((state) => wanted.includes(state)).length;
  const minutes = seconds === undefined ? {} : { minutes: Math.round(seconds / 60) };
  return { part, passed: count('passed'), failed: count('failed'), due: count('new', 'changed'), ...minutes };
}

const partOf = (file: string): string =>
  Object.entries(NAMED_PARTS).find(([, pattern]) => pattern.test(file))?.[0] ?? `${file.split('/')[1]} files`;

/** Returns the table of the gate. It is passed if no row has anything that has failed or is due. */
export function rowsOf(
  gate: Gate,
  ledger: Ledger,
  faults: readonly string[],
  results: Results,
  history: History,
): Row[] {
  const files = [...Map.groupBy(Object.keys(ledger), partOf)].map(([part, own]) => {
    const states = own.map((file) => stateOfFile(file, ledger, gate, history));
    const passes = own
      .filter((_, index) => states[index] === 'passed')
      .map((file) => ledger[file]?.passed?.seconds ?? 0);
    return rowOf(
      part,
      states,
      passes.reduce((sum, seconds) => sum + seconds, 0),
    );
  });
  const { played, failed, seconds } = gate.seeds;
  const minutes = Math.round(seconds / 60);
  const ci = stateOfCi(gate, history);
  return [
    ...files,
    { part: 'new seeds', passed: played - failed.length, failed: failed.length, due: SEEDS - played, minutes },
    rowOf(
      'planted faults',
      faults.map((name) => stateOfFault(name, results, gate, history)),
    ),
    rowOf('.ci/run', [ci], ci === 'passed' ? gate.ci.passed?.seconds : 0),
  ];
}
