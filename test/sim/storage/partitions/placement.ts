/** The `first` side runs the operation that changes data, and the `second` side runs the other write. */
export type SideName = 'first' | 'second';

/** The values that the matrix varies for each pair of steps. */
export const factors = {
  /** The number of members on the first and on the second side. */
  members: ['1 and 1', '2 and 1', '1 and 2', '2 and 2', '3 and 1', '1 and 3'],
  /** The side that has the data at the cut. */
  dataSide: ['first', 'second'],
  /** A worker is one more host of that side. */
  dataHost: ['member', 'worker'],
  /** The side that acts before the other. With `at 1 s`, it acts before any host has noticed the cut. */
  order: ['first then second', 'second then first', 'first at 1 s', 'second at 1 s'],
} as const;

export type Placement = { readonly [Name in keyof typeof factors]: (typeof factors)[Name][number] };

/** What one side of the cut has. */
export interface Side {
  readonly name: SideName;
  readonly members: readonly string[];
  /** Its members and its worker. */
  readonly hosts: readonly string[];
  /** Present if the data is on this side. */
  readonly dataHost: string | undefined;
  readonly hasMajority: boolean;
  /** The number of members on both sides together. */
  readonly meshMembers: number;
}

/** Names the hosts of both sides. The members of the first side come first, and the worker comes last. */
export function sidesOf({ members, dataSide, dataHost }: Placement): Record<SideName, Side> {
  const [firstCount = 0, secondCount = 0] = members.split(' and ').map(Number);
  const meshMembers = firstCount + secondCount;
  const sideOf = (name: SideName, firstNumber: number, count: number): Side => {
    const own = Array.from({ length: count }, (_, index) => `h${firstNumber + index}`);
    const hosts = name === dataSide && dataHost === 'worker' ? [...own, `h${meshMembers + 1}`] : own;
    const hasMajority = 2 * count > meshMembers;
    return {
      name,
      members: own,
      hosts,
      dataHost: name === dataSide ? hosts.at(-1) : undefined,
      hasMajority,
      meshMembers,
    };
  };
  return { first: sideOf('first', 1, firstCount), second: sideOf('second', firstCount + 1, secondCount) };
}

/** Lists the hosts of a side that do not have the data, of which none is a worker. */
export const spareHostsOf = ({ hosts, dataHost }: Side): string[] => hosts.filter((host) => host !== dataHost);
