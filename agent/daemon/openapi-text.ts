import { silentLog } from '../foundation/lib/log.ts';
import { createApi } from './api.ts';
import type { Platform } from './modules.ts';

/** Returns the API's OpenAPI 3.1 document. The same routes always produce the same text. */
export async function openApiText(): Promise<string> {
  const app = await createApi({ platform: noPlatform, log: silentLog });
  const text = `${JSON.stringify(JSON.parse(await app.openApiText()), null, 2)}\n`;
  await app.close();
  return text;
}

/** Routes use the platform only to handle requests, and this server receives none. */
const noPlatform = new Proxy({} as Platform, {
  get(_target, property): never {
    throw new Error(`a route used platform.${String(property)} outside a request`);
  },
});
