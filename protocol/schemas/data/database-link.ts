import Type from 'typebox';
import { LINK_VARIABLE_PATTERN } from '../../data/link-variables.ts';
import { AppName, Name, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { StackNotice } from '../stacks/stack-document.ts';
import { SecretUpdate } from '../workloads/secret.ts';
import { DatabaseName } from './database.ts';

const env = Type.String({
  pattern: LINK_VARIABLE_PATTERN,
  description: 'The variable that gets the connection string.',
});
const target = {
  stack: Name,
  app: Type.Optional(Type.String({ ...AppName, description: 'Absent if the link is for the whole stack.' })),
};
const forReads = Type.Optional(
  Type.Boolean({ description: 'Connects to the standbys, while the database is highly available.' }),
);
const link = {
  forReads,
  ...target,
  env,
  database: Type.Object({ stack: Name, name: DatabaseName }, { additionalProperties: false }),
};
const created = { createdAt: Timestamp, createdBy: Type.String({ maxLength: 128 }) };

/** A link is stored apart from its app or stack, so that no deploy, rollback or promotion changes it. */
export const DatabaseLinkRecord = Type.Object({
  ...link,
  /** The job that runs the release command of `app`, if that comes or will come from a stack's source. */
  releaseCommandJob: Type.Optional(AppName),
  ...created,
});
export type DatabaseLinkRecord = Type.Static<typeof DatabaseLinkRecord>;

export const DatabaseLink = Type.Object(
  { ...link, ...created },
  {
    $id: 'DatabaseLink',
    description: 'Gives an app or a stack the connection string of a database, and access to it.',
  },
);
export type DatabaseLink = Type.Static<typeof DatabaseLink>;

const restart = Type.Optional(Type.Boolean({ description: 'Starts a rolling restart of the apps. Default: true.' }));
const replace = Type.Optional(
  Type.Boolean({ description: "Takes the variable although another link, or an app's own value, sets it." }),
);

export const LinkRequest = requestBody(
  'LinkRequest',
  {
    ...target,
    env: Type.Optional(env),
    forReads,
    replace,
    restart,
    wait: Type.Optional(
      Type.Boolean({
        description:
          'Waits up to 30 minutes for a database that is being deployed, and links it only if it runs. The agent continues if the client disconnects.',
      }),
    ),
  },
  'The app or stack need not exist yet. `env` defaults to the usual name for the engine, such as `DATABASE_URL`.',
);
export type LinkRequest = Type.Static<typeof LinkRequest>;

export const UnlinkRequest = requestBody(
  'UnlinkRequest',
  { ...target, env: Type.Optional(env), restart },
  'Without `env`, it removes all links between the database and this app or stack.',
);
export type UnlinkRequest = Type.Static<typeof UnlinkRequest>;

export const LinkResult = Type.Object(
  {
    links: Type.Array(DatabaseLink, { description: 'The links that were made or removed.' }),
    restarts: SecretUpdate.properties.restarts,
    notices: Type.Array(StackNotice),
  },
  { $id: 'LinkResult' },
);
export type LinkResult = Type.Static<typeof LinkResult>;

export const databaseLinkCommands = [
  command('database.link', { ...link, replace }),
  command('database.unlink', link),
] as const;
