/** Replicas of one app that fit on no host. */
export interface Demand {
  readonly count: number;
  readonly memoryReservationBytes: number;
  readonly cpuMilli: number;
  readonly isAllOrNothing: boolean;
  /** The pools whose machines suit the replicas, cheapest first, with what one new machine has free for them. */
  readonly pools: readonly {
    readonly name: string;
    readonly freeBytes: number;
    readonly freeCpuMilli: number;
    readonly slots: number;
  }[];
}

export interface Supply {
  /** The machines that are not taking replicas yet, but soon will. */
  readonly upcoming: number;
  /** How many more the pool may create. */
  readonly room: number;
}

interface Machine {
  readonly pool: string;
  usedBytes: number;
  usedCpuMilli: number;
}

const emptyMachine = (pool: string): Machine => ({ pool, usedBytes: 0, usedCpuMilli: 0 });

/** Puts up to `count` replicas on a machine, and returns how many did not fit. */
function fill(machine: Machine, { pools, memoryReservationBytes, cpuMilli }: Demand, count: number): number {
  const offer = pools.find(({ name }) => name === machine.pool);
  if (offer === undefined) return count;
  const fitting = (free: number, size: number) => (size === 0 ? count : Math.max(0, Math.floor(free / size)));
  const taken = Math.min(
    count,
    offer.slots,
    fitting(offer.freeBytes - machine.usedBytes, memoryReservationBytes),
    fitting(offer.freeCpuMilli - machine.usedCpuMilli, cpuMilli),
  );
  machine.usedBytes += taken * memoryReservationBytes;
  machine.usedCpuMilli += taken * cpuMilli;
  return count - taken;
}

/**
 * Decides which machines to create for a demand, by first fit. Earlier demands fill the upcoming machines first.
 *
 * @returns the pool of each new machine, and the pools to wait for. Both are empty if waiting would not help.
 */
export function planGrowth(demand: Demand, earlier: readonly Demand[], supplies: ReadonlyMap<string, Supply>) {
  const machines = [...supplies].flatMap(([pool, { upcoming }]) =>
    Array.from({ length: upcoming }, () => emptyMachine(pool)),
  );
  for (const other of earlier) machines.reduce((left, machine) => fill(machine, other, left), other.count);
  const created: string[] = [];
  const awaited = new Set<string>();
  let left = demand.count;
  const use = (machine: Machine): void => {
    const before = left;
    left = fill(machine, demand, left);
    if (left < before) awaited.add(machine.pool);
  };
  machines.forEach(use);
  for (const { name } of demand.pools) {
    for (let room = supplies.get(name)?.room ?? 0; room > 0 && left > 0; room--) {
      use(emptyMachine(name));
      created.push(name);
    }
  }
  return left > 0 && demand.isAllOrNothing ? { created: [], awaited: [] } : { created, awaited: [...awaited] };
}
