/** One value of a metric, with its labels. */
export type MetricSample = readonly [labels: Readonly<Record<string, string>>, value: number];

/** A Prometheus metric. It is read when `/metrics` is scraped. */
export interface MetricDefinition {
  readonly name: string;
  readonly help: string;
  readonly type: 'gauge' | 'counter';
  /** Label names. Their values must come from a limited set: every combination becomes a time series. */
  readonly labels: readonly string[];
  /** Returns the value, or samples by label. Samples with equal labels are added up. */
  read(): number | readonly MetricSample[] | Promise<number | readonly MetricSample[]>;
}

/** Declares a value that can go up and down. */
export const gauge = (
  name: string,
  help: string,
  read: MetricDefinition['read'],
  labels: readonly string[] = [],
): MetricDefinition => ({
  name,
  help,
  type: 'gauge',
  labels,
  read,
});

/** Declares a total that only grows. `read` returns the total so far. */
export const counter: typeof gauge = (...fields) => ({ ...gauge(...fields), type: 'counter' });

/** What the daemon needs from a running module. Modules are initialized and started in order, and stopped in reverse order. */
export interface ModuleInstance {
  readonly metrics?: readonly MetricDefinition[];
  /** Implements the `adds` of the module's declaration. */
  readonly adds?: Readonly<Record<string, unknown>>;
  /** Loads state and opens connections. Every module is initialized before the first one starts. */
  init?(): void | Promise<void>;
  /** Starts background work. */
  start?(): void | Promise<void>;
  /** Stops background work. Containers keep running. */
  stop?(): void | Promise<void>;
}
