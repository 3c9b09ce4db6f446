import { gitea, minio, rabbitmq, wordpress } from './apps.ts';
import { databaseTemplates } from './databases.ts';

/** The text of each template of the library `shoal`, by its name. */
export const builtInTemplates: Readonly<Record<string, string>> = {
  gitea,
  minio,
  rabbitmq,
  wordpress,
  ...databaseTemplates,
};
