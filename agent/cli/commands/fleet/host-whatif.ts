import type { Command } from 'commander';
import type { Loss, LossFinding, WhatIf } from '../../../../protocol/schemas/fleet/whatif.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { count, printableLine } from '../../view/format.ts';

/** How many findings of a host are shown beside other output. */
const SHOWN_FINDINGS = 10;

/** Adds `shoal host whatif`. */
export function addWhatIf(host: Command, handle: Handle): void {
  const whatIf = host
    .command('whatif')
    .description('Show what the loss of a host or zone would do, and the remedies; it changes nothing')
    .argument('[host]', 'A host, or zone=NAME. Default: every single host');
  handle(whatIf, showWhatIf);
}

/** Lists the findings of one stack. Those with the same remedy are together, so that each advice and each command appears once. */
function stackLines([stack, findings]: [string, LossFinding[]]): string[] {
  const indent = ' '.repeat(14);
  const lines = [...Map.groupBy(findings, ({ remedy }) => remedy.detail)].flatMap(([remedy, same]) => [
    ...same.map(({ severity, detail }) => `    ${severity.padEnd(8)}  ${printableLine(detail)}`),
    indent + printableLine(remedy),
    ...new Set(same.flatMap(({ command }) => (command ? `${indent}$ ${printableLine(command)}` : []))),
  ]);
  return [`  stack ${printableLine(stack)}`, ...lines];
}

function lossLines({ subject, hosts, isSurvivable, findings, omitted }: Loss, shown = findings.length): string[] {
  const name = printableLine(subject === hosts[0] ? subject : `${subject} (${hosts.join(', ')})`);
  const more = omitted + Math.max(0, findings.length - shown);
  const verdict = isSurvivable ? `You can lose ${name}` : `You cannot safely lose ${name}`;
  const reasonWithoutFindings = isSurvivable ? 'nothing would stop' : 'no host would be left';
  return [
    findings.length > 0 ? `${verdict}:` : `${verdict}: ${reasonWithoutFindings}.`,
    ...[...Map.groupBy(findings.slice(0, shown), ({ stack }) => stack)].flatMap(stackLines),
    ...(more > 0 ? [`  and ${count(more, 'more finding')}`] : []),
  ];
}

function summaryOf({ hostCount, losses }: WhatIf): string {
  if (hostCount === 1)
    return 'Only one host is reachable, so its loss stops everything. Add another with: shoal host add';
  const unsafe = losses.filter(({ isSurvivable }) => !isSurvivable).length;
  if (unsafe === 0) return 'You can lose any one host.';
  return `${unsafe} of ${hostCount} hosts cannot be lost safely. For all findings of one, run: shoal host whatif HOST`;
}

async function showWhatIf(session: Session, _flags: object, [subject]: readonly string[]): Promise<void> {
  const zone = subject?.startsWith('zone=') ? subject.slice('zone='.length) : undefined;
  if (subject === '' || zone === '' || (zone === undefined && subject?.includes('=')))
    throw usageError(`'${subject}' is neither a host nor zone=NAME`, 'shoal host ls');
  const result = await (await session.api()).call('getWhatIf', { query: zone ? { zone } : { host: subject } });
  if (session.options.json === true) return session.json(result);
  const { losses, downHosts, uncheckedNames } = result;
  if (session.options.quiet === true)
    return session.lines(losses.flatMap((loss) => (loss.isSurvivable ? [] : loss.subject)));
  if (subject !== undefined) session.lines(losses.flatMap((loss) => lossLines(loss)));
  else {
    const affected = losses.filter(({ findings }) => findings.length > 0);
    session.lines([...affected.flatMap((loss) => [...lossLines(loss, SHOWN_FINDINGS), '']), summaryOf(result)]);
  }
  if (downHosts.length > 0) session.info(`note: this is in addition to ${downHosts.join(', ')}, down already`);
  if (uncheckedNames.length > 0)
    session.info(
      printableLine(`note: DNS was not checked for names that resolve to no host: ${uncheckedNames.join(', ')}`),
    );
}

/** Shows on standard error what the mesh lacks without a host. A drain goes ahead even if this fails. */
export async function noteLoss(session: Session, host: string): Promise<void> {
  if (session.options.json === true || session.options.quiet === true) return;
  try {
    const { losses } = await (await session.api()).call('getWhatIf', { query: { host }, isSafeToRetry: false });
    for (const line of losses.flatMap((loss) => lossLines(loss, SHOWN_FINDINGS))) session.info(line);
    if (losses.some(({ findings }) => findings.length > 0))
      session.info('This is what a sudden loss would do. A drain starts replacements first, where it can.');
  } catch (error) {
    if (!(error instanceof CliError) || session.signal.aborted) throw error;
    session.info(`note: cannot show what the loss of ${printableLine(host)} would do`);
  }
}
