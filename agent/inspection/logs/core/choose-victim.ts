/** The disk space that one log of an app takes. */
export interface LogUsage {
  readonly team: string;
  readonly sizeBytes: number;
}

const totalOf = (logs: readonly LogUsage[]): number => logs.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

const largest = <T>(items: readonly T[], sizeOf: (item: T) => number): T | undefined =>
  items.map((item) => ({ item, size: sizeOf(item) })).sort((a, b) => b.size - a.size)[0]?.item;

/**
 * Returns the log that must give up its oldest file, or undefined if all logs fit. It is the largest log of the team that uses
 * the most. A team therefore keeps an equal share of the limit, however many apps another team has, and so does an app within its team.
 */
export function chooseVictim<Log extends LogUsage>(logs: readonly Log[], maxBytes: number): Log | undefined {
  if (totalOf(logs) <= maxBytes) return undefined;
  const ofTeam = largest([...Map.groupBy(logs, ({ team }) => team).values()], totalOf) ?? [];
  return largest(ofTeam, ({ sizeBytes }) => sizeBytes);
}
