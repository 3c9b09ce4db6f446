import { expect } from 'vitest';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import type { DatabaseRequest } from '../../../../protocol/schemas/data/database.ts';
import type { LinkRequest, LinkResult } from '../../../../protocol/schemas/data/database-link.ts';
import { watchContainers } from '../../../framework/linked-containers.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';

function idOf(text: string) {
  const [stack = '', name = ''] = text.split('/');
  return { stack, name };
}

function targetOf(text: string) {
  const [stack = '', app] = text.split('/');
  return { stack, ...(app && { app }) };
}

/** Creates and links databases through h1. Databases and apps are named `stack/name`. */
export function linksOn(mesh: MemoryMesh) {
  const platform = () => mesh.host(1).platform;
  async function succeeds(operationId = ''): Promise<void> {
    expect((await mesh.finished(1, operationId)).problem).toBeUndefined();
  }
  async function applied(change: Promise<LinkResult>) {
    const { restarts = [], notices } = await mesh.settle(change);
    for (const { operationId } of restarts) await succeeds(operationId);
    await mesh.advance(500);
    return { restarted: restarts.map(({ app }) => app), notices: notices.map(({ codedDetail }) => codedDetail?.code) };
  }
  return {
    ...watchContainers(mesh),
    platform,
    async create(database: string, request?: Partial<DatabaseRequest>): Promise<string> {
      const { stack, name } = idOf(database);
      await succeeds(
        (await mesh.settle(platform().databases.create(stack, { name, engine: 'postgres', ...request }, context)))
          .operationId,
      );
      return this.urlOf(database);
    },
    async urlOf(database: string): Promise<string> {
      const { stack, name } = idOf(database);
      return (await mesh.settle(platform().databases.connection(stack, name, context.signal))).url;
    },
    link: (database: string, target: string, options?: Partial<LinkRequest>, actor: Actor = context.actor) =>
      applied(platform().links.link(idOf(database), { ...targetOf(target), ...options }, { ...context, actor })),
    unlink: (database: string, target: string) =>
      applied(platform().links.unlink(idOf(database), targetOf(target), context)),
  };
}
