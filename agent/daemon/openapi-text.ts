import { silentLog } from '../lib/log.ts';
import { createApi } from './api.ts';
import type { Platform } from './platform.ts';

/** The OpenAPI 3.1 document of the API, the same text for the same routes. */
export async function openApiText(): Promise<string> {
  const app = await createApi({ platform: noPlatform, log: silentLog });
  const text = `${JSON.stringify(app.swagger(), null, 2)}\n`;
  await app.close();
  return text;
}

/** Routes touch the platform only to answer, and nobody asks here. */
const noPlatform = new Proxy({} as Platform, {
  get(_target, property): never {
    throw new Error(`no platform to ask for ${String(property)}`);
  },
});
