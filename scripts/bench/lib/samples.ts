import { median, round } from './results.ts';

/** The values that several systems have given in several runs. */
export class Samples {
  readonly all: Record<string, Record<string, number[]>> = {};

  add(system: string, what: string, value: number): void {
    this.all[system] = { ...this.all[system], [what]: [...this.of(system, what), round(value)] };
  }

  of(system: string, what: string): readonly number[] {
    return this.all[system]?.[what] ?? [];
  }

  /** Returns the median of each system, by measurement. */
  medians(): Record<string, Record<string, number>> {
    const medians: Record<string, Record<string, number>> = {};
    for (const [system, own] of Object.entries(this.all))
      for (const [what, values] of Object.entries(own))
        medians[what] = { ...medians[what], [system]: round(median(values)) };
    return medians;
  }
}
