import type { Command } from 'commander';
import { parseDuration, parsePair, wholeNumber } from '../parse/values.ts';
import { option, repeatable } from './option.ts';

export interface TokenFlags {
  readonly expires: number;
  readonly uses: number;
  readonly description?: string;
  readonly label?: readonly string[];
  readonly zone?: string;
  readonly cluster?: string;
  readonly worker?: true;
  readonly name?: string;
}

const parseUses = wholeNumber('number of uses', 1, 1_000);

/** Adds the flags that describe a join token. `expires` is its default lifetime, such as `24h`. */
export const withTokenFlags = (command: Command, expires: string): Command =>
  command
    .addOption(
      option('--expires <duration>', 'Time until the token expires', parseDuration).default(
        parseDuration(expires),
        expires,
      ),
    )
    .addOption(option('--uses <number>', 'Number of hosts that can join with the token', parseUses).default(1))
    .addOption(repeatable('--label <key=value>', 'Label of the hosts that join'))
    .option('--zone <zone>', 'Zone of the hosts that join')
    .option('--cluster <cluster>', 'Cluster of the hosts that join, public or private')
    .option('--worker', 'Add workers, which get only the data of their own replicas')
    .option('--description <text>', 'Description of the token');

/** Converts the flags to the body of a request. */
export const tokenRequestOf = ({ expires, uses, description, label, zone, cluster, worker, name }: TokenFlags) => ({
  expiresInMs: expires,
  maxUses: uses,
  description,
  labels: label && Object.fromEntries(label.map((pair) => parsePair(pair, 'label'))),
  zone,
  cluster,
  worker,
  name: worker && name,
});
