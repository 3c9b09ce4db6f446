import type { SideName } from './placement.ts';
import { APP } from './user.ts';

/** A write that an app has acknowledged. */
export interface Row {
  readonly app: string;
  readonly id: string;
  /** Undefined if it was written before the cut. */
  readonly side: SideName | undefined;
}

/** What users have asked for, by a command or by a timer that is still on. `app` is the main app, and `stack` is all apps. */
export interface Allowed {
  stop?: 'app' | 'stack';
  /** A deletion covers all rows of a volume, also those from the other side: its user wanted none of them. */
  deletion?: 'app' | 'stack';
}

/** The row that is written first. The backup has it, and so has the data from before an upgrade. */
export const FIRST_ROW = 'first-row';

/** Remembers the acknowledged rows, and what users have done to them. */
export class Ledger {
  allowed: Allowed = {};
  /** The files of each manual backup in the mesh that no user has deleted, by its id. */
  readonly backups = new Map<string, ReadonlyMap<string, string>>();
  #rows: Row[] = [];
  /** By app, the sides that wrote a row or changed its data in another way. */
  readonly #changes = new Map<string, Set<SideName>>([[APP, new Set()]]);

  get apps(): string[] {
    return [...this.#changes.keys()];
  }

  acknowledge(row: Row): void {
    this.#rows.push(row);
    if (row.side !== undefined) this.change(row.app, row.side);
  }

  change(app: string, side: SideName): void {
    this.#changes.set(app, new Set(this.#changes.get(app)).add(side));
  }

  /** Records that a user has replaced the main app's data. That deletes the rows that the user could see, but none from the other side. */
  replace(side: SideName, survivors: readonly string[]): void {
    const isReplaced = (row: Row) => row.app === APP && (row.side ?? side) === side && !survivors.includes(row.id);
    this.#rows = this.#rows.filter((row) => !isReplaced(row));
  }

  sidesThatChanged(app: string): SideName[] {
    return [...(this.#changes.get(app) ?? [])];
  }

  allows(what: keyof Allowed, app: string): boolean {
    return this.allowed[what] === 'stack' || (this.allowed[what] === 'app' && app === APP);
  }

  /** Lists the rows of an app that no user has deleted. */
  rowsOf(app: string): Row[] {
    return this.allows('deletion', app) ? [] : this.#rows.filter((row) => row.app === app);
  }
}
