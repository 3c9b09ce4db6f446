import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { stewardKeyOf, volumeRecords } from '../volumes/records.ts';
import { addSeed, copySeed, deleteSeed } from './core/seeds.ts';
import { seedRecords } from './records.ts';

interface Target {
  readonly stack: string;
  readonly volume?: string;
  readonly seed?: string;
}

const inStack = {
  resource: ({ stack }: Target): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: Target) => stewardKeyOf(stack),
  references: ({ stack, volume, seed }: Target) => [
    stackRecords.key(stack),
    ...(volume === undefined ? [] : [volumeRecords.key(stack, volume)]),
    ...(seed === undefined ? [] : [seedRecords.key(stack, seed)]),
  ],
};

export const seedCommands = [
  defineCommand('seed.add', {
    ...inStack,
    decide: addSeed,
    event: ({ stack, record }) => ({
      kind: 'seed.added',
      message: msg('archives.event-seed-added', { volume: `${stack}/${record.volume}` }),
      stack,
    }),
  }),
  defineCommand('seed.copy', {
    ...inStack,
    decide: copySeed,
    event: ({ stack, volume }) => ({
      kind: 'seed.copy-requested',
      message: msg('archives.event-seed-copy', { volume: `${stack}/${volume}` }),
      stack,
    }),
  }),
  defineCommand('seed.delete', {
    ...inStack,
    route: { id: 'deleteSeed', at: 'DELETE /v1/stacks/:stack/seeds/:seed', on: 'stack', tag: 'stacks' },
    decide: deleteSeed,
    event: ({ stack, seed: id }) => ({
      kind: 'seed.deleted',
      message: msg('archives.event-seed-deleted', { id }),
      stack,
    }),
  }),
];
