import { shareWithMinimum } from '../../../foundation/lib/core/share.ts';
import { address } from './literals.ts';
import { chain, elements, replaceTable } from './nft-syntax.ts';

/** The team of each local container, by address. */
type Teams = Readonly<Record<string, string>>;

/** The kernel lifts a block by itself, so that none outlives the service. */
const BLOCK_S = 10;

/** Returns the team that a line of `conntrack -L` counts for: that of the client, or else that of the server. */
export function teamOfFlow(line: string, teams: Teams): string | undefined {
  const [, client = '', server = ''] = / src=(\S+).* src=(\S+)/.exec(line) ?? [];
  return teams[client] ?? teams[server];
}

/** Returns the teams that have more than their share of the table, largest first. */
export function teamsOverShare(flows: ReadonlyMap<string, number>, count: number, capacity: number): string[] {
  let rest = count;
  // What a larger team has taken beyond its share must not put a small one over its own.
  return [...flows]
    .sort(([, a], [, b]) => b - a)
    .flatMap(([team, own]) => {
      const share = shareWithMinimum({
        capacity,
        usedByOthers: rest - own,
        holder: 'team',
        teamCount: Math.max(2, flows.size),
      });
      rest -= Math.max(0, own - share);
      return own > share ? team : [];
    });
}

/** Renders the table that drops new connections from and to the containers of some teams. A dropped packet leaves no entry. */
export function renderBlock(blocked: readonly string[], teams: Teams): string {
  const addresses = Object.entries(teams).flatMap(([own, team]) => (blocked.includes(team) ? address(own) : []));
  const rules = ['ct state new ip saddr @blocked drop', 'ct state new ip daddr @blocked drop'];
  const body = [
    `set blocked { type ipv4_addr; timeout ${BLOCK_S}s;${elements(addresses)} }`,
    ...['input', 'forward'].map((hook) => chain(hook, [`type filter hook ${hook} priority -20;`, ...rules])),
  ];
  return replaceTable('ip shoal_conntrack', body.join('\n'));
}
