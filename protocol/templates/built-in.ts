import { gitea, minio, rabbitmq, wordpress } from './apps.ts';

/** The text of each template of the library `shoal`, by its name. A database alone is no template: `shoal db` offers those. */
export const builtInTemplates: Readonly<Record<string, string>> = { gitea, minio, rabbitmq, wordpress };
