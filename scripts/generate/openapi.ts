import { openApiText } from '../../agent/daemon/openapi-text.ts';
import type { Generated } from '../generate.ts';
import { apiRoutes } from './api-routes.ts';

/** Generates the OpenAPI document from the API's routes, and the clients' route table from that document. */
export async function openApi(root: string): Promise<readonly Generated[]> {
  const text = await openApiText();
  return [{ path: 'protocol/openapi.json', text }, await apiRoutes(root, text)];
}
