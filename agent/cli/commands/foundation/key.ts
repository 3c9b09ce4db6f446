import type { CommandModule } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import { watchOperation } from '../../watch.ts';

export const keyCommands: CommandModule = {
  parent: 'mesh',
  add(parent, handle) {
    const key = parent.command('key').description('Manage the mesh key, which encrypts secrets');
    handle(key.command('show').description('Show the progress of the last rotation'), showStatus);
    const rotate = key
      .command('rotate')
      .description('Replace the mesh key; no container restarts')
      .option('--ca', "Also replace the mesh's CA and the ACME account key; every client must then trust the new CA");
    handle(withConfirmFlags(rotate), rotateKey);
  },
};

async function showStatus(session: Session): Promise<void> {
  const status = await (await session.api()).call('getMeshKey');
  if (session.options.json === true) return session.json(status);
  const fields = [
    ['key', status.id],
    ['rotated', status.rotatedAt ?? 'never'],
    ['pending records', String(status.pendingRecords)],
    ['pending hosts', status.pendingHosts.join(' ') || 'none'],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  if (status.isRotationSuggested) session.suggest('shoal mesh key rotate --ca   (an evicted host knows this key)');
}

async function rotateKey(session: Session, flags: ConfirmFlags & { readonly ca?: boolean }): Promise<void> {
  if (flags.ca === true)
    await confirm(
      session,
      flags,
      'ca',
      "Clients that trust the mesh's CA cannot connect until they trust the new one.",
    );
  const api = await session.api();
  await watchOperation(session, (await api.call('rotateMeshKey')).id, { isSilent: session.options.json });
  const status = await api.call('getMeshKey');
  // The new CA's key must be encrypted with the new mesh key, so it comes second.
  const ca = flags.ca === true ? await api.call('replaceCa') : undefined;
  if (session.options.json === true) session.json({ ...status, ca });
  if (ca !== undefined)
    session.info(printable(`CA replaced; on each client, run: shoal login URL --ca-fingerprint ${ca.fingerprint}`));
  if (status.pendingHosts.length + status.pendingRecords > 0) session.suggest('shoal mesh key show');
}
