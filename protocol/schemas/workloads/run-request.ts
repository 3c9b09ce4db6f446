import Type from 'typebox';
import { AppName, Name } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { RunId } from './run.ts';
import { VersionSpec } from './version.ts';

export const RunRequest = requestBody(
  'RunRequest',
  {
    cluster: Type.Optional(Name),
    spec: Type.Optional(
      Type.Object(
        { ...VersionSpec.properties, image: Type.Optional(VersionSpec.properties.image) },
        { additionalProperties: false },
      ),
    ),
    from: Type.Optional(AppName),
  },
  '`from` names an app of the same stack. The run borrows its image, environment, secrets and networks, and `spec` adds to them. ' +
    "Without `from`, `spec` needs an `image`. With neither, the job's current version runs again. `cluster` defaults to the job's " +
    'current cluster.',
);
export type RunRequest = Type.Static<typeof RunRequest>;

export const runCommands = [command('job.stop', { stack: Name, app: AppName, run: RunId })] as const;
