import { exitCodes } from '../../../../protocol/errors.ts';
import { dnsZones } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { CliError } from '../../cli-error.ts';
import { type CommandModule, positionals } from '../../command-module.ts';
import { printItem } from '../../resources/print-items.ts';
import type { Session } from '../../session.ts';

/** Adds `shoal dns check`. The other commands follow from the declaration of DNS zones. */
export const dnsCommands: CommandModule = {
  add(program, handle) {
    const dns = program
      .command('dns')
      .description("Manage public DNS zones, so that your routes' names lead only to healthy hosts");
    handle(
      dns
        .command('check')
        .description("Check a DNS zone's records now, and exit with 1 if they are wrong")
        .argument('<dns-zone>'),
      checkZone,
    );
  },
};

async function checkZone(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  session.info(`checking ${name}...`);
  const zone = await (await session.api()).call('checkDnsZone', { params: { name } });
  printItem(session, dnsZones, zone);
  if (zone.state === 'failing') throw new CliError(exitCodes.failed, `the check of ${name} failed`);
  if (zone.state === 'ok') session.info(`the records of ${name} are correct`);
}
