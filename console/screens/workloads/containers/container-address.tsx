import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { t } from '../../../text/text.ts';

/** Shows a container's addresses, or its network mode if it has no address of its own. */
export function ContainerAddress({ container }: { readonly container: Container }) {
  const { address, lanAddress, networkMode } = container;
  if (networkMode !== undefined) return <span class="muted">{t(`deploy.networkMode.${networkMode}`)}</span>;
  return <span class="mono">{[address, lanAddress].filter((one) => one !== undefined).join(' ') || '–'}</span>;
}
